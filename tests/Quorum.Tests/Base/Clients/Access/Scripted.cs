using System.Reflection;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>An AWS client that answers each request from a function; what that throws is the call's failure.</summary>
public class Scripted : DispatchProxy
{
    private Func<object, object> _answer = null!;

    /// <param name="answer">Request → response, or a task of it.</param>
    public static T Client<T>(Func<object, object> answer) where T : class
    {
        var client = Create<T, Scripted>();
        ((Scripted)(object)client)._answer = answer;
        return client;
    }

    protected override object? Invoke(MethodInfo? method, object?[]? arguments)
    {
        if (method!.ReturnType == typeof(void)) return null;
        object result;
        string make;
        try
        {
            (result, make) = (_answer(arguments![0]!), nameof(Task.FromResult));
        }
        catch (Exception failed)
        {
            (result, make) = (failed, nameof(Task.FromException));
        }
        var response = method.ReturnType.GetGenericArguments()[0];
        return result is Task task ? task
            : typeof(Task).GetMethods()
                .Single(each => each.Name == make && each.IsGenericMethod)
                .MakeGenericMethod(response)
                .Invoke(null, [result]);
    }
}
