using System.Diagnostics;
using System.Text.Json;
using Quorum.Scenarios.Features.Logins;

namespace Quorum.Scenarios.EndToEnd;

/// <param name="Client">The version of Elastic's client.</param>
/// <param name="Found">The number of documents in the index after the writer has stopped.</param>
internal sealed record PythonResult(string Client, int Written, int Refused, int Found, string LastError);

/// <summary>An application that writes continuously, using Elastic's Python client and an API key that Quorum created.</summary>
internal sealed class PythonWriter(Lab lab, string application) : IDisposable
{
    // The script never retries, so every failed request is counted. It reads one command per line, and prints one line for each.
    private const string Script = """
        import elasticsearch, json, queue, ssl, sys, threading, time
        orders = queue.Queue()
        threading.Thread(target=lambda: [orders.put(json.loads(line)) for line in sys.stdin], daemon=True).start()
        index, written, refused, error = sys.argv[1], 0, 0, ""
        while (order := orders.get()) != "stop":
            if order != "write":
                tls = ssl.create_default_context(cadata=order["ELASTICSEARCH_CA"])
                client = elasticsearch.Elasticsearch(
                    order["ELASTICSEARCH_URL"], api_key=order["ELASTICSEARCH_API_KEY"], ssl_context=tls, max_retries=0, request_timeout=120)
            sent = 0
            while sent < 10 or orders.empty():
                try:
                    client.index(index=index, document={"number": written})
                    written += 1
                except Exception as failure:
                    refused, error = refused + 1, str(failure)
                sent += 1
                if sent == 10: print("sent", flush=True)
                time.sleep(0.02)
        client.indices.refresh(index=index)
        found = client.count(index=index)["count"]
        client.indices.delete(index=index)
        print(json.dumps(dict(Client=elasticsearch.__versionstr__, Written=written, Refused=refused, Found=found, LastError=error)))
        """;

    private readonly Process _process = Process.Start(ProcessRun.Start(Python, lab.Root, ["-c", Script, $"{application}-lines"], null))!;

    public static string Python => Environment.GetEnvironmentVariable("QUORUM_PYTHON") is { Length: > 0 } given ? given : "python3";

    public static async Task<PythonWriter> StartAsync(Lab lab, string application)
    {
        var import = await ProcessRun.RunAsync(ProcessRun.Start(Python, lab.Root, ["-c", "import elasticsearch"], null));
        Assert.True(import.ExitCode == 0, $"{Python} lacks the package elasticsearch; QUORUM_PYTHON names a Python that has it");

        var writer = new PythonWriter(lab, application);
        await writer.RestartAsync();
        return writer;
    }

    /// <summary>Reconnects with the current values from SSM, as a restarted application would.</summary>
    public async Task RestartAsync() => await SendAsync(await new ApplicationTask(lab, application).ReadVariablesAsync());

    /// <summary>Waits until the writer has sent ten more requests.</summary>
    public Task AwaitWritesAsync() => SendAsync("write");

    public async Task<PythonResult> StopAsync() => JsonSerializer.Deserialize<PythonResult>(await SendAsync("stop"))!;

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private async Task<string> SendAsync(object command)
    {
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(command));
        var answer = await _process.StandardOutput.ReadLineAsync(lab.Cancellation);

        return answer ?? throw new GuaranteeViolatedException(
            $"the Python client ended: {await _process.StandardError.ReadToEndAsync(lab.Cancellation)}");
    }
}
