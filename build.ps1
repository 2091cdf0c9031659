# Compiles the build when one of its inputs changed, then runs it: ./build.ps1 --help
# The same as build.sh, which says why each step is there.
#   QUORUM_PACKAGES=real|standins   overrides which packages are compiled against (else found out once, kept in .nuke/temp/packages)

# No Param block: it would swallow what belongs to the build, as -Verbose.
$buildArguments = $args

Set-StrictMode -Version 2.0
$ErrorActionPreference = 'Stop'
$unusable = 69
$misused = 64

function Fail([int] $code, [string[]] $lines) {
    foreach ($line in $lines) { [Console]::Error.WriteLine($line) }
    exit $code
}

# ---- where we are
$self = Get-Item -LiteralPath $PSCommandPath
while ($self.LinkType -eq 'SymbolicLink') {
    $target = @($self.Target)[0]
    if (-not [IO.Path]::IsPathRooted($target)) { $target = Join-Path $self.DirectoryName $target }
    $self = Get-Item -LiteralPath $target
}
$root = $self.DirectoryName
$onWindows = [Environment]::OSVersion.Platform -eq 'Win32NT'
$project = Join-Path 'build' '_build.csproj'
$program = [IO.Path]::Combine($root, 'build', 'bin', 'Debug', '_build.dll')
$temp = [IO.Path]::Combine($root, '.nuke', 'temp')
$state = Join-Path $temp 'build.inputs.ps1'
$runtimes = "$state.runtimes"
$packages = Join-Path $temp 'packages'

try { [void][IO.Directory]::CreateDirectory($temp) }
catch { Fail $unusable @("$temp cannot be created: make $root writable.") }

$mode = $env:QUORUM_PACKAGES
if (-not $mode -and (Test-Path -LiteralPath $packages)) { $mode = ([IO.File]::ReadAllText($packages)).Trim() }
# Only Quorum's own repository has the choice.
if (-not [IO.Directory]::Exists([IO.Path]::Combine($root, 'workshop', 'standins'))) { $mode = 'real' }
if ($mode -and $mode -cne 'real' -and $mode -cne 'standins') {
    Fail $misused @("QUORUM_PACKAGES or $packages is '$mode': it must be 'real' or 'standins'.")
}

$analyzers = [IO.File]::Exists((Join-Path $temp 'analyzers'))

# ---- the environment
function Test-Writable([string] $folder) {
    if (-not $folder) { return $false }
    try { [IO.File]::Create((Join-Path $folder ([IO.Path]::GetRandomFileName())), 1, [IO.FileOptions]::DeleteOnClose).Dispose() }
    catch { return $false }
    return $true
}

function Set-Environment {
    $env:DOTNET_CLI_TELEMETRY_OPTOUT = '1'
    $env:DOTNET_NOLOGO = '1'
    $env:NUKE_TELEMETRY_OPTOUT = '1'
    if (-not $env:NUKE_ROOT) { $env:NUKE_ROOT = $root }

    $properties = @(
        'PLATFORM', 'PLATFORMTARGET', 'CONFIGURATION', 'VERSION', 'VERSIONPREFIX', 'VERSIONSUFFIX', 'PACKAGEVERSION', 'ASSEMBLYVERSION',
        'FILEVERSION', 'OUTDIR', 'OUTPUTPATH', 'OUTPUTTYPE', 'BASEOUTPUTPATH', 'ARTIFACTSPATH', 'TARGETNAME', 'TARGETEXT', 'TARGETPATH',
        'ASSEMBLYNAME', 'PROJECTNAME', 'PACKAGEID', 'TARGETFRAMEWORK', 'TARGETFRAMEWORKS', 'RUNTIMEIDENTIFIER', 'FEATURES')
    $variables = [Environment]::GetEnvironmentVariables()
    foreach ($name in @($variables.Keys | Where-Object { $_ -in $properties })) {
        if (-not $variables["NUKE_$name"]) { [Environment]::SetEnvironmentVariable("NUKE_$name", $variables[$name]) }
        [Environment]::SetEnvironmentVariable($name, [NullString]::Value)
    }

    if ($onWindows -or (Test-Writable $env:HOME)) { return }
    $ownHome = [IO.Directory]::CreateDirectory((Join-Path $temp 'home')).FullName
    if (-not $env:DOTNET_CLI_HOME -and -not (Test-Writable "$env:HOME/.dotnet")) { $env:DOTNET_CLI_HOME = $ownHome }
    if (-not $env:PULUMI_HOME -and -not (Test-Writable "$env:HOME/.pulumi")) { $env:PULUMI_HOME = "$ownHome/.pulumi" }
}

# A script shares the variables of its session. A NUKE_ROOT that stayed would send another repository's build to this cluster.
function Restore-Environment([Collections.IDictionary] $before) {
    foreach ($name in @([Environment]::GetEnvironmentVariables().Keys)) {
        if (-not $before.Contains($name)) { [Environment]::SetEnvironmentVariable($name, [NullString]::Value) }
    }
    foreach ($name in $before.Keys) {
        if ([Environment]::GetEnvironmentVariable($name) -ceq $before[$name]) { continue }
        [Environment]::SetEnvironmentVariable($name, $before[$name])
    }
}

# ---- what the build is made of: one line per input, with its time and size
function Get-Inputs {
    $lines = New-Object 'System.Collections.Generic.List[string]'
    $folders = New-Object 'System.Collections.Generic.Stack[string]'
    foreach ($name in 'build', 'infra', 'src', 'simulator', 'workshop') {
        $folder = Join-Path $root $name
        if ([IO.Directory]::Exists($folder)) { $folders.Push($folder) }
    }
    while ($folders.Count -gt 0) {
        $folder = New-Object IO.DirectoryInfo ($folders.Pop())
        foreach ($each in $folder.GetDirectories()) {
            if ($each.Name -notin 'bin', 'obj' -and -not $each.Name.StartsWith('.')) { $folders.Push($each.FullName) }
        }
        foreach ($each in $folder.GetFiles()) {
            if ($each.Name -like 'Pulumi.*.yaml' -or $each.Name -like '*.md' -or ($each.Name.StartsWith('.') -and $each.Name -ne '.editorconfig')) { continue }
            $lines.Add("$($each.FullName)|$($each.LastWriteTimeUtc.Ticks)|$($each.Length)")
        }
    }
    foreach ($name in 'Directory.Build.props', 'Directory.Build.targets', 'Directory.Packages.props', 'global.json', 'nuget.config', 'NuGet.Config', '.editorconfig') {
        $each = New-Object IO.FileInfo (Join-Path $root $name)
        if ($each.Exists) { $lines.Add("$($each.FullName)|$($each.LastWriteTimeUtc.Ticks)|$($each.Length)") }
    }
    $lines.Sort([StringComparer]::Ordinal)
    return [string]::Join("`n", $lines)
}

$found = @(Get-Command dotnet -CommandType Application -ErrorAction SilentlyContinue)
$onPath = if ($found.Count -gt 0) { $found[0].Path } else { '' }
$script:dotnet = ''

function Test-Current {
    if (-not $mode -or -not [IO.File]::Exists($state) -or -not [IO.File]::Exists($program)) { return $false }
    if (-not [IO.File]::Exists($runtimes)) { return $false }
    foreach ($runtime in [IO.File]::ReadAllLines($runtimes)) { if (-not [IO.Directory]::Exists($runtime)) { return $false } }
    $first, $rest = [IO.File]::ReadAllText($state).Split([char[]]"`n", 2)
    if (-not [IO.File]::Exists($first)) { return $false }
    $script:dotnet = $first
    return $rest -ceq "$mode|$analyzers|$onPath`n$(Get-Inputs)"
}

# ---- the SDK
$ownSdk = if ($onWindows) { 'dotnet-win' } else { 'dotnet-unix' }
$script:seen = @()
function Test-Sdk {
    $name = if ($onWindows) { 'dotnet.exe' } else { 'dotnet' }
    $userHome = [Environment]::GetFolderPath('UserProfile')
    $script:seen = @()
    foreach ($each in $onPath, [IO.Path]::Combine($temp, $ownSdk, $name), [IO.Path]::Combine($userHome, '.dotnet', $name)) {
        if (-not $each -or -not [IO.File]::Exists($each)) { continue }
        Push-Location -LiteralPath $root
        try { $version = Invoke-Quietly $each @('--version') } finally { Pop-Location }
        if ($version.Code -eq 0) { $script:dotnet = $each; return $true }
        # These two codes say that the SDK is missing. Windows reports them in full, and other systems only their last byte.
        if (($version.Code -band 255) -notin 145, 155) {
            [Console]::Error.WriteLine("$each --version failed with exit code $($version.Code):")
            foreach ($line in $version.Output | Select-Object -First 10) { [Console]::Error.WriteLine(($line -replace '://[^/@ ]*@', '://[redacted]@')) }
        }
        $script:seen += $each
    }
    return $false
}

# With Microsoft's own script, for this repository alone: deleting .nuke/temp removes it.
function Install-Sdk([string] $wanted) {
    $curl = @(Get-Command curl -CommandType Application -ErrorAction SilentlyContinue)
    if ($curl.Count -eq 0) { return $false }
    [Console]::Error.WriteLine("There is no .NET SDK ${wanted}: installing it into .nuke/temp/$ownSdk with Microsoft's dotnet-install script ...")
    $file = [IO.Path]::Combine($temp, $(if ($onWindows) { 'dotnet-install.ps1' } else { 'dotnet-install.sh' }))
    $folder = [IO.Path]::Combine($temp, $ownSdk)
    $done = Invoke-Quietly $curl[0].Path @('-fsSL', '--proto', '=https', '-o', $file, "https://dot.net/v1/$([IO.Path]::GetFileName($file))")
    if ($done.Code -eq 0) {
        $done = if ($onWindows) {
            $shell = (Get-Process -Id $PID).Path
            Invoke-Quietly $shell @('-NoProfile', '-ExecutionPolicy', 'Bypass', '-File', $file, '-Version', $wanted, '-InstallDir', $folder, '-NoPath')
        }
        else { Invoke-Quietly 'bash' @($file, '--version', $wanted, '--install-dir', $folder, '--no-path') }
    }
    if ($done.Code -ne 0) { [Console]::Error.WriteLine("That failed: $($done.Output | Select-Object -Last 1)") }
    return $done.Code -eq 0
}

function Find-Sdk {
    if (Test-Sdk) { return }
    $wanted = [regex]::Match([IO.File]::ReadAllText((Join-Path $root 'global.json')), '"version": *"([^"]*)"').Groups[1].Value
    if ((Install-Sdk $wanted) -and (Test-Sdk)) { return }
    $what = if ($script:seen.Count -gt 0) { "too old or without SDK: $($script:seen -join ', ')" } else { 'none' }
    Fail $unusable @("The .NET SDK $wanted or a later $($wanted -replace '^(\d+[.]\d+).*', '$1') (global.json) is needed. Found: $what.",
        "Install it from https://dotnet.microsoft.com/download, or into ~/.dotnet or $temp/$ownSdk, then run this again.")
}

# Windows PowerShell turns a program's stderr into errors that stop the script; not here.
function Invoke-Quietly([string] $file, [string[]] $arguments) {
    $before = $ErrorActionPreference
    $ErrorActionPreference = 'Continue'
    try { $output = & $file @arguments 2>&1 | ForEach-Object { "$_" } } finally { $ErrorActionPreference = $before }
    return @{ Code = $LASTEXITCODE; Output = @($output) }
}

# ---- compiling
function Invoke-Compile([string] $verb, [string] $compileMode) {
    $start = New-Object Diagnostics.ProcessStartInfo -Property @{
        FileName = $script:dotnet
        Arguments = "$verb $project -nologo -v:m -tl:off -nodeReuse:false -clp:NoSummary -p:Configuration=Debug"
        WorkingDirectory = $root
        UseShellExecute = $false
        RedirectStandardOutput = $true
        RedirectStandardError = $true
    }
    $start.Environment['QUORUM_PACKAGES'] = $compileMode
    $start.Environment['DOTNET_CLI_UI_LANGUAGE'] = 'en'
    $start.Environment['RunAnalyzers'] = "$analyzers".ToLowerInvariant()
    $tuning = @{ TieredPGO = '0'; TC_CallCountThreshold = '3000'; gcServer = '0'; gcConcurrent = '0'; GCgen0size = '4000000' }
    foreach ($name in $tuning.Keys) { $start.Environment["DOTNET_$name"] = $tuning[$name] }
    $process = [Diagnostics.Process]::Start($start)
    try {
        $errors = $process.StandardError.ReadToEndAsync()
        $output = while ($null -ne ($line = $process.StandardOutput.ReadLine())) {
            if ($line -match '^  (Restored |.* -> .*[.]dll$)') { [Console]::Error.WriteLine($line.Replace($root + [IO.Path]::DirectorySeparatorChar, '')) }
            $line
        }
        $process.WaitForExit()
        return @{ Code = $process.ExitCode; Output = @($output) + @($errors.Result -split '\r?\n' -ne '') }
    }
    finally {
        if (-not $process.HasExited) { $process.Kill() }
        $process.Dispose()
    }
}

function Show-Errors([string[]] $output) {
    $lines = @($output | Where-Object { $_ -match 'error [A-Z]+[0-9]+' } |
        ForEach-Object { ($_.Trim() -replace ' \[[^\]]*proj\]$', '').Replace($root + [IO.Path]::DirectorySeparatorChar, '') } | Sort-Object -Unique)
    if ($lines.Count -eq 0) { $lines = $output }
    foreach ($line in $lines) { [Console]::Error.WriteLine($line) }
}

function Show-OuterFiles {
    for ($folder = $self.Directory.Parent; $folder; $folder = $folder.Parent) {
        $files = @(Get-ChildItem -LiteralPath $folder.FullName -File -Force -ErrorAction SilentlyContinue)
        foreach ($each in $files | Where-Object { $_.Name -in 'nuget.config', 'Directory.Build.rsp', '.editorconfig', '.globalconfig' }) {
            [Console]::Error.WriteLine("This file of a parent folder also applies: $($each.FullName)")
        }
    }
}

function Stop-Compile([string[]] $output) {
    Show-Errors $output
    Show-OuterFiles
    if ($output -match 'PackageSourceMapping is enabled.*[.]nuke.packages|[.]nuke.packages were not considered') {
        Fail $unusable @('A nuget.config maps packages to sources, so NuGet skips .nuke/packages. Put this into nuget.config beside build.ps1:',
            '  <configuration><packageSources><add key="quorum" value=".nuke/packages" /></packageSources>',
            '  <packageSourceMapping><packageSource key="quorum"><package pattern="*" /></packageSource></packageSourceMapping></configuration>')
    }
    if ($output -match 'NU110[123].* Quorum[.]') {
        Fail $unusable @('No feed has this version of Quorum. Correct QuorumVersion in Directory.Build.props,',
            'add a feed that has it, or put its packages into .nuke/packages.')
    }
    if ($mode -ceq 'real' -and [IO.Directory]::Exists([IO.Path]::Combine($root, 'workshop', 'standins'))) {
        Fail 1 @("The build does not compile. If you have changed no code, the cause may be Pulumi's or AWS's packages.",
            'A local cluster also runs on the included stand-ins. To switch to them, unset QUORUM_PACKAGES and run:',
            "  Set-Content -Value standins -LiteralPath '$packages'")
    }
    if ($output -match 'NU110[123].* Nuke[.]Common') {
        Fail $unusable @('No feed has this version of Nuke.Common. Add a feed that has it, or set NukeVersion in Directory.Build.props',
            'to a version that your feed has. Quorum works with 8.0.0 to 10.1.0.')
    }
    Fail 1 @('The build does not compile.')
}

# ---- real packages, or stand-ins
function Select-Packages {
    [Console]::Error.WriteLine('First run: fetching packages. With an empty cache this takes a few minutes ...')
    $restore = Invoke-Compile 'restore' 'real'
    if ($restore.Code -eq 0) {
        $chosen = 'real'
    }
    else {
        $text = $restore.Output -join "`n"
        if ($text -notmatch 'NU110[12]' -or $text -match 'NU1301') {
            Show-Errors $restore.Output
            Fail $unusable @('The packages could not be restored. Is the package feed reachable? QUORUM_PACKAGES=standins uses the included stand-ins for packages that the feed may lack.')
        }
        $missing = @([regex]::Matches($text, 'NU110[12]: Unable to find package ([A-Za-z0-9._-]*[A-Za-z0-9])[. ]') | ForEach-Object { $_.Groups[1].Value } | Sort-Object -Unique)
        foreach ($id in $missing) {
            if ($id -ne 'Nuke.Common' -and -not [IO.Directory]::Exists([IO.Path]::Combine($root, 'workshop', 'standins', $id))) {
                Show-Errors $restore.Output
                Fail $unusable @("The package feed lacks $id, which has no stand-in: add a feed that has it.")
            }
        }
        if ($missing.Count -eq 0) {
            Show-Errors $restore.Output
            Fail $unusable @('The packages could not be restored.')
        }
        $chosen = 'standins'
        [Console]::Error.WriteLine('Using the included stand-ins for packages that this feed does not offer:')
        foreach ($id in $missing) { [Console]::Error.WriteLine("  $id") }
        [Console]::Error.WriteLine('Local runs need nothing more. AWS needs the real packages.')
    }
    [IO.File]::WriteAllText($packages, "$chosen`n")
    return $chosen
}

# A program that still runs from the folder keeps its own files. (Windows does not let them be overwritten: move them away.)
function Update-Folder([string] $folder) {
    if (-not [IO.Directory]::Exists($folder)) { return }
    $new = "$folder.new"
    if ([IO.Directory]::Exists($new)) { Remove-Item -LiteralPath $new -Recurse -Force -ErrorAction SilentlyContinue }
    Copy-Item -LiteralPath $folder -Destination $new -Recurse
    try {
        $old = "$folder.old"
        if ([IO.Directory]::Exists($old)) { Remove-Item -LiteralPath $old -Recurse -Force -ErrorAction SilentlyContinue }
        [IO.Directory]::Move($folder, $old)
        [IO.Directory]::Move($new, $folder)
        Remove-Item -LiteralPath $old -Recurse -Force -ErrorAction SilentlyContinue
    }
    catch {
        Fail $unusable @("$folder is in use by another command, such as Connect or Kibana: stop that command, then run this again.")
    }
}

# ---- one at a time
function Enter-Lock {
    $said = $false
    while ($true) {
        try { return [IO.File]::Open((Join-Path $temp 'build.lock'), [IO.FileMode]::OpenOrCreate, [IO.FileAccess]::ReadWrite, [IO.FileShare]::None) }
        catch [UnauthorizedAccessException] {
            Fail $unusable @("$temp/build.lock cannot be written: another user has run the build here. " +
                'Run it as that user, or in a clone of your own.')
        }
        catch [IO.IOException] {
            if (-not $said) { [Console]::Error.WriteLine('Waiting for another run that compiles ...') }
            $said = $true
            Start-Sleep -Milliseconds 200
        }
    }
}

function Update-Build {
    # If the build does not compile, nothing replaces the result of the previous run.
    Remove-Item -LiteralPath ([IO.Path]::Combine($root, 'artifacts', 'run.json')) -Force -ErrorAction SilentlyContinue
    $lock = Enter-Lock
    try {
        if (-not (Test-Current)) {
            Find-Sdk
            if (-not $mode) { $mode = Select-Packages }
            # Before compiling, so that what changes meanwhile counts as changed.
            $inputs = Get-Inputs
            [Console]::Error.WriteLine('Compiling the build ...')
            # build.sh's notes as well: they would no longer be true.
            foreach ($each in $state, (Join-Path $temp 'build.inputs'), (Join-Path $temp 'build.content')) { [IO.File]::Delete($each) }
            Update-Folder ([IO.Path]::Combine($root, 'build', 'bin', 'Debug'))
            if ([IO.File]::Exists($program)) { [IO.File]::Delete($program) }
            $compile = Invoke-Compile 'build' $mode
            if ($compile.Code -ne 0) { Stop-Compile $compile.Output }
            if (-not [IO.File]::Exists($program)) {
                Fail 1 @("The compiler did not write $program. Unset the variable or property that moves its output.")
            }
            $listed = (Invoke-Quietly $script:dotnet @('--list-runtimes')).Output
            $folders = $listed -replace '^\S+ (\S+) \[(.*)\]$', '$2/$1' | Where-Object { [IO.Directory]::Exists($_) }
            [IO.File]::WriteAllLines($runtimes, [string[]] @($folders))
            [IO.File]::WriteAllText($state, "$($script:dotnet)`n$mode|$analyzers|$onPath`n$inputs")
        }
    }
    finally { $lock.Dispose() }
}

# PowerShell decodes piped output with the console's encoding. A host without a console refuses to change it.
function Set-OutputEncoding([Text.Encoding] $encoding) {
    try { if ($onWindows) { [Console]::OutputEncoding = $encoding } } catch { Write-Debug $_ }
}

# ---- the arguments
# Quotes an argument by the rules with which a Windows program splits its command line. .NET applies the same rules on other systems.
function ConvertTo-Quoted([string] $argument) {
    return '"' + ($argument -replace '(\\*)"', '$1$1\"' -replace '(\\+)\z', '$1$1') + '"'
}

function Get-CommandLine {
    $line = ConvertTo-Quoted $program
    $optionName = ''
    foreach ($argument in @($buildArguments | ForEach-Object { $_ })) {
        if ($null -eq $argument) { continue }
        # PowerShell splits -name:value into two arguments, and marks the first.
        if ("$argument".EndsWith(':') -and $argument.PSObject.Properties['<CommandParameterName>']) {
            $optionName = $argument
            continue
        }
        # Only PSObject remembers how a number was typed, such as the version 8.10.
        $line += ' ' + (ConvertTo-Quoted ($optionName + $argument.PSObject.ToString()))
        $optionName = ''
    }
    return $line + $env:QUORUM_CMD_ARGUMENTS
}

function Get-UserShell {
    if (-not $env:QUORUM_CMD_ARGUMENTS) { return 'powershell' }
    # Windows gives cmd this command line when another program, such as PowerShell, runs a batch file.
    if ("$env:QUORUM_CMD_CALLER" -notmatch ' /c ""[^"]*build\.cmd"(.*)"$') { return 'cmd' }

    $unquoted = $Matches[1] -replace '"[^"]*"', 'x'
    if ($unquoted -match '[^\s&>^]&[^\s&]') {
        Fail $misused @('Nothing was run, because build.cmd lost all arguments after the "&", and could address the wrong cluster.',
            'In PowerShell, run .\build.ps1 with the same arguments.')
    }
    return 'powershell'
}

function Invoke-Build([string] $commandLine) {
    # Otherwise, with 2>&1, Windows PowerShell would stop the build at its first line on stderr.
    $ErrorActionPreference = 'Continue'
    $before = [Console]::OutputEncoding
    Set-OutputEncoding (New-Object Text.UTF8Encoding $false)
    # Before 7.3, PowerShell drops empty arguments and the quotes in an argument. After --%, it passes a command line on unchanged.
    $PSNativeCommandArgumentPassing = 'Legacy'
    $env:QUORUM_COMMAND_LINE = $commandLine
    try {
        & $script:dotnet --% %QUORUM_COMMAND_LINE%
    }
    finally { Set-OutputEncoding $before }
}

if (-not (Test-Writable $temp)) { Fail $unusable @("$temp cannot be written: make it writable, or run this as its owner.") }
$session = [Environment]::GetEnvironmentVariables()
try {
    $env:QUORUM_SHELL = Get-UserShell
    $commandLine = Get-CommandLine
    # A build that this build starts must not get the same arguments.
    $env:QUORUM_CMD_ARGUMENTS = $env:QUORUM_CMD_CALLER = $null
    Set-Environment
    if (-not (Test-Current)) { Update-Build }
    if ($script:dotnet -ne $onPath) { $env:PATH = [IO.Path]::GetDirectoryName($script:dotnet) + [IO.Path]::PathSeparator + $env:PATH }
    if ($commandLine -match ' "?Rehearse\b') { $env:DOTNET_TC_CallCountingDelayMs = '0' }
    Invoke-Build $commandLine
    exit $LASTEXITCODE
}
finally { Restore-Environment $session }
