using Quorum.PulumiDouble;

// The first argument is the folder whose folders play buckets: all runners share it, as they share S3. The second is the file with the
// embedded AWS's own key: what the engine changes is not asked for call by call.
try
{
    await new Commands(args[0], new(args[1]), args[2..]).RunAsync();
    return 0;
}
catch (CliException failed)
{
    Console.Error.WriteLine($"error: {failed.Message}");
    return failed.ExitCode;
}
