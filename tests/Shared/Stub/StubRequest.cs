namespace Quorum.Testing;

/// <summary>What a test can ask the stub's process to do. Each request has one argument, which may be empty.</summary>
internal static class StubRequest
{
    public const string Print = "print";
    public const string PrintError = "print-error";
    public const string ReadInput = "read-input";
    public const string CountInterrupts = "count-interrupts";
    public const string Exit = "exit";
}
