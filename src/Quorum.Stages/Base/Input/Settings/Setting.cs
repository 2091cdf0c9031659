using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Runtime.CompilerServices;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// Binds a property of <see cref="QuorumSettings"/> to a build parameter. By default, the parameter has the same name as the property.
/// </summary>
/// <param name="propagation">Whether the parameter is repeated in the commands that Quorum suggests.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingAttribute(OptionPropagation propagation, string? parameter = null) : Attribute
{
    public OptionPropagation Propagation { get; } = propagation;

    public string? Parameter { get; } = parameter;
}

/// <summary>A parameter and the property that it fills.</summary>
internal sealed record Setting(string Parameter, PropertyInfo Property, OptionPropagation Propagation)
{
    public static IReadOnlyList<Setting> All { get; } =
    [
        .. from property in typeof(QuorumSettings).GetProperties()
           from attribute in property.GetCustomAttributes<SettingAttribute>()
           select new Setting(attribute.Parameter ?? property.Name, property, attribute.Propagation),
    ];

    /// <summary>The infrastructure configuration key that stores and validates this setting, or null if there is none.</summary>
    public InfraConfigKey? Key { get; } =
        InfraConfigKeys.All.FirstOrDefault(key => key.Property.Name == Property.Name || key.Property.Name == Parameter);

    public bool IsRequired =>
        Property.IsDefined(typeof(RequiredMemberAttribute)) || Property.IsDefined(typeof(RequiredAttribute));

    public ValueForm Format => ValueForm.Of(Key?.Property ?? Property);

    public static Setting? FindByKey(string key) => All.FirstOrDefault(setting => setting.Key?.Name == key);

    public static Setting? FindByParameter(string name) => All.FirstOrDefault(setting => setting.Parameter == name);
}
