namespace Quorum.Testing;

/// <summary>Does the work of <see cref="StubMain"/> on Linux, without the tenth of a second that .NET needs to start.</summary>
internal static class StubScript
{
    public const string Shell = "/bin/bash";

    public const string Text = $$"""
        #!{{Shell}}
        LC_ALL=C interrupts=0
        { read -r port; read -r token; } <"$0{{StubMain.AddressSuffix}}"
        exec 3<>"/dev/tcp/127.0.0.1/$port"
        { printf '%s\0' "$token" "$(pwd -P)" $# "$@"; command -p cat /proc/$$/environ; printf '\0'; } >&3

        while read -r -d '' request <&3 && read -r -d '' size <&3; do
          argument=
          [ "$size" = 0 ] || read -r -N "$size" argument <&3
          read -r -d '' _ <&3
          case $request in
            {{StubRequest.Print}}) printf %s "$argument" ;;
            {{StubRequest.PrintError}}) printf %s "$argument" >&2 ;;
            {{StubRequest.ReadInput}}) printf '%s\0' "$(command -p base64)" >&3 ;;
            {{StubRequest.CountInterrupts}}) trap '((++interrupts))' INT; printf '%s\0' "$interrupts" >&3 ;;
            {{StubRequest.Exit}}) exit "$argument" ;;
          esac
        done
        exit 1
        """;
}
