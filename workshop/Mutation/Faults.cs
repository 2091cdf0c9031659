using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Mutation;

/// <summary>The small faults that one piece of code can have. Texts are left alone: they decide nothing.</summary>
internal static class Faults
{
    private static readonly Dictionary<string, string[]> Operators = new()
    {
        ["=="] = ["!="], ["!="] = ["=="], ["<"] = [">=", "<="], ["<="] = [">", "<"], [">"] = ["<=", ">="], [">="] = ["<", ">"],
        ["+"] = ["-"], ["-"] = ["+"], ["*"] = ["/"], ["/"] = ["*"], ["|"] = ["&"], ["&"] = ["|"],
    };

    private static readonly Dictionary<string, string> Calls = new()
    {
        ["Any"] = "All", ["All"] = "Any", ["First"] = "Last", ["FirstOrDefault"] = "LastOrDefault", ["Last"] = "First", ["Min"] = "Max",
        ["Max"] = "Min", ["OrderBy"] = "OrderByDescending", ["OrderByDescending"] = "OrderBy", ["StartsWith"] = "EndsWith",
    };

    /// <summary>Every fault below a node: what is replaced, and by what.</summary>
    /// <param name="isTime">A time that is reached to the very tick is no case of its own: less or equal is the same there.</param>
    public static IEnumerable<(SyntaxNode Was, string Is)> In(SyntaxNode body, Func<ExpressionSyntax, bool> isTime) =>
        from node in body.DescendantNodesAndSelf(node => !IsText(node))
        where !IsText(node)
        let isLimitInTime = node is BinaryExpressionSyntax { OperatorToken.Text: "<" or "<=" or ">" or ">=" } limit && isTime(limit.Left)
        from text in ((string[])[.. isLimitInTime ? Of(node).Take(1) : Of(node), .. Asked(node)])
        select (node, text);

    private static bool IsText(SyntaxNode node) => node switch
    {
        InterpolatedStringExpressionSyntax or ThrowStatementSyntax or ThrowExpressionSyntax => true,
        LiteralExpressionSyntax literal => literal.IsKind(SyntaxKind.StringLiteralExpression),
        BinaryExpressionSyntax sum => sum.IsKind(SyntaxKind.AddExpression) && (IsText(sum.Left) || IsText(sum.Right)),
        ConditionalExpressionSyntax choice => IsText(choice.WhenTrue) || IsText(choice.WhenFalse),
        _ => false,
    };

    private static IEnumerable<string> Of(SyntaxNode node) => node switch
    {
        BinaryExpressionSyntax two => two.OperatorToken.Text switch
        {
            "&&" or "||" => [$"{two.Left}", $"{two.Right}"],
            "??" => [$"{two.Right}"],
            var sign => Operators.GetValueOrDefault(sign, []).Select(other => $"{two.Left} {other} {two.Right}"),
        },
        BinaryPatternSyntax two => [$"{two.Left}", $"{two.Right}"],
        RelationalPatternSyntax limit => Operators[limit.OperatorToken.Text].Select(other => $"{other} {limit.Expression}"),
        PrefixUnaryExpressionSyntax not when not.OperatorToken.Text == "!" => [$"{not.Operand}"],
        IsPatternExpressionSyntax match => [$"!({match})"],
        PropertyPatternClauseSyntax parts => Without(parts.Subpatterns),
        InitializerExpressionSyntax parts when parts.Expressions.All(part => part is AssignmentExpressionSyntax) =>
            Without(parts.Expressions),
        LiteralExpressionSyntax when node.Parent is WhileStatementSyntax => [],
        LiteralExpressionSyntax literal when literal.Token.Text is "true" or "false" => [literal.Token.Text == "true" ? "false" : "true"],
        ConditionalExpressionSyntax choice => [$"{choice.WhenTrue}", $"{choice.WhenFalse}"],
        MemberAccessExpressionSyntax call when node.Parent is InvocationExpressionSyntax
            && Calls.TryGetValue(call.Name.Identifier.Text, out var other) => [$"{call.Expression}.{other}"],
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "Where" } where } =>
            [$"{where.Expression}"],
        ExpressionStatementSyntax or ContinueStatementSyntax => [";"],
        _ => [],
    };

    /// <summary>A condition that never holds, or always. It stays in the code, because it may declare what follows.</summary>
    private static IEnumerable<string> Asked(SyntaxNode node) =>
        node.Parent is IfStatementSyntax asks && asks.Condition == node ? [$"({node}) && false", $"({node}) || true"] : [];

    private static IEnumerable<string> Without<T>(SeparatedSyntaxList<T> parts) where T : SyntaxNode =>
        parts.Select(left => $"{{ {string.Join(", ", parts.Where(part => part != left))} }}");
}
