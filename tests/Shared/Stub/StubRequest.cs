namespace Quorum.Testing;

/// <summary>What a test can ask the stub's process to do.</summary>
internal enum StubRequest : byte
{
    Print,
    PrintError,
    ReadInput,
    CountInterrupts,
    Exit,
}
