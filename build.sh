#!/usr/bin/env bash
# Compiles the build when one of its inputs changed, then runs it: ./build.sh --help
# Says nothing of its own when there is nothing to say. Works with bash 3.2 (macOS).
#   QUORUM_PACKAGES=real|standins   overrides which packages are compiled against (else found out once, kept in .nuke/temp/packages)
set -euo pipefail
unset CDPATH # with it, cd may go elsewhere and prints where it went

readonly unusable=69 # sysexits: a service (SDK, package feed) is unavailable
readonly misused=64  # sysexits: usage

fail() { # code, lines…
  local code=$1
  shift
  printf '%s\n' "$@" >&2
  exit "$code"
}

# ---- where we are ----------------------------------------------------------------------------------------------------------------
script=${BASH_SOURCE[0]}
while [ -L "$script" ]; do
  folder=$(cd -P "$(dirname "$script")" && pwd)
  script=$(readlink "$script")
  case $script in /*) ;; *) script=$folder/$script ;; esac
done
case $script in */*) root=${script%/*} ;; *) root=. ;; esac
root=$(cd -P "${root:-/}" && pwd)

project=build/_build.csproj
program=$root/build/bin/Debug/_build.dll
temp=$root/.nuke/temp
state=$temp/build.inputs    # header and input files of the last good compile; its time is when that began
content=$temp/build.content # checksums of the same
runtimes=$state.runtimes    # the folders of the runtimes that its dotnet had
packages=$temp/packages
no_icu=$temp/no-icu         # exists where the SDK starts only without its culture data

# ---- the environment -----------------------------------------------------------------------------------------------------------------
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 NUKE_TELEMETRY_OPTOUT=1
# The engine looks for its root from the working directory upwards; this script may be called from anywhere.
[ -n "${NUKE_ROOT:-}" ] || export NUKE_ROOT="$root"

[ -d "$temp" ] || mkdir -p "$temp" || fail "$unusable" "$temp cannot be created: make $root writable."
[ -w "$temp" ] || fail "$unusable" "$temp cannot be written: make it writable, or run this as its owner."

# MSBuild takes every variable for a property, whatever its case: here, for the tests, and when Pulumi compiles infra/.
# With NUKE_ in front, the value still reaches a parameter of that name.
shopt -s nocasematch
for name in $(env | LC_ALL=C sed -n 's/^\([A-Za-z]*\)=.*/\1/p'); do
  case $name in
    PLATFORM | PLATFORMTARGET | CONFIGURATION | VERSION | VERSIONPREFIX | VERSIONSUFFIX | PACKAGEVERSION | ASSEMBLYVERSION | \
      FILEVERSION | OUTDIR | OUTPUTPATH | OUTPUTTYPE | BASEOUTPUTPATH | ARTIFACTSPATH | TARGETNAME | TARGETEXT | TARGETPATH | \
      ASSEMBLYNAME | PROJECTNAME | PACKAGEID | TARGETFRAMEWORK | TARGETFRAMEWORKS | RUNTIMEIDENTIFIER | FEATURES)
      renamed=NUKE_$name
      [ -n "${!renamed:-}" ] || export "$renamed=${!name:-}"
      unset "$name"
      ;;
  esac
done
shopt -u nocasematch

# A container that runs as any user has no home to write to. HOME itself stays: credentials may be mounted there.
if [ ! -w "${HOME:-}" ]; then
  mkdir -p "$temp/home"
  [ -w "${HOME:-}/.dotnet" ] || export DOTNET_CLI_HOME="${DOTNET_CLI_HOME:-$temp/home}"
  [ -w "${HOME:-}/.pulumi" ] || export PULUMI_HOME="${PULUMI_HOME:-$temp/home/.pulumi}"
fi

[ ! -e "$no_icu" ] || export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

mode=${QUORUM_PACKAGES:-}
[ -n "$mode" ] || [ ! -f "$packages" ] || read -r mode <"$packages" || true
[ -d "$root/workshop/standins" ] || mode=real # only Quorum's own repository has the choice
case $mode in
  real | standins | '') ;;
  *) fail "$misused" "QUORUM_PACKAGES or $packages is '$mode': it must be 'real' or 'standins'." ;;
esac

# Analyzers double the time of a compile, so they run only while this file exists. Creating it compiles everything again.
analyzers=false
[ ! -e "$temp/analyzers" ] || analyzers=true

# ---- what the build is made of -----------------------------------------------------------------------------------------------------
# Every input once; one that is newer than the file $1, twice. So one comparison finds what was added, removed, or touched.
inputs() {
  local folders='' each
  for each in build infra src simulator workshop; do
    [ ! -d "$root/$each" ] || folders="$folders $each"
  done
  for each in Directory.Build.props Directory.Build.targets Directory.Packages.props global.json nuget.config NuGet.Config .editorconfig; do
    [ ! -f "$root/$each" ] || folders="$folders $each"
  done
  # shellcheck disable=SC2086 # none of these names has a space
  (cd "$root" && find $folders \( -name bin -o -name obj -o -name 'Pulumi.*.yaml' -o -name '*.md' -o -name '.*' ! -name '.editorconfig' \) -prune \
    -o -type f -print -newer "$1" -print)
}

on_path=$(command -v dotnet || true)
dotnet=''

# True when the last compile is of these very inputs; sets dotnet to the one it used.
is_current() {
  local recorded rest runtime
  [ -f "$state" ] && [ -f "$runtimes" ] && [ -f "$program" ] && [ -n "$mode" ] || return 1
  # A package manager's upgrade keeps the path of dotnet, and may remove the runtime that the build needs.
  while IFS= read -r runtime; do [ -d "$runtime" ] || return 1; done <"$runtimes"
  IFS= read -r -d '' recorded <"$state" || true
  rest=${recorded#*$'\n'}
  dotnet=${recorded%%$'\n'*}
  [ -x "$dotnet" ] && [ "$rest" = "$mode|$analyzers|$on_path"$'\n'"$(inputs "$state")"$'\n' ]
}

# ---- the SDK -------------------------------------------------------------------------------------------------------------------------
# Succeeds if this dotnet has the SDK of global.json. Shows its error if it fails for another reason than a missing SDK.
has_sdk() { # dotnet
  local error code=0
  error=$(cd "$root" && "$1" --version 2>&1 >/dev/null) || code=$?
  case $code:$error in
    0:*) return ;;
    145:* | 155:*) return 1 ;;
    *ICU*)
      # A plain container has no libicu. Quorum needs no culture data, and the file keeps the choice for later runs.
      if [ ! -e "$no_icu" ]; then
        : >"$no_icu"
        export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
        has_sdk "$1"
        return
      fi
      ;;
  esac
  printf '%s\n' "$1 --version failed with exit code $code:" "$error" | sed -e 's|://[^/@ ]*@|://[redacted]@|g' -e 11q >&2
  return 1
}

seen=''
look_for_sdk() {
  local each version
  seen=''
  for each in "$on_path" "$temp/dotnet-unix/dotnet" "${HOME:-/nonexistent}/.dotnet/dotnet"; do
    if [ ! -x "$each" ]; then continue; fi
    if has_sdk "$each"; then
      dotnet=$each
      return
    fi
    version=$(cd / && "$each" --version 2>/dev/null) || version='no SDK'
    seen="$seen $each ($version)"
  done
  return 1
}

# With Microsoft's own script, for this repository alone: deleting .nuke/temp removes it.
install_sdk() { # version
  local script=$temp/dotnet-install.sh log=$temp/dotnet-install.log
  command -v curl >/dev/null 2>&1 || return 1
  echo "There is no .NET SDK $1: installing it into .nuke/temp/dotnet-unix with Microsoft's dotnet-install script …" >&2
  if curl -fsSL --proto '=https' -o "$script" https://dot.net/v1/dotnet-install.sh >"$log" 2>&1 </dev/null 9>&- &&
    bash "$script" --version "$1" --install-dir "$temp/dotnet-unix" --no-path >>"$log" 2>&1 </dev/null 9>&-; then
    return
  fi
  echo "That failed: $(tail -n 1 "$log")" >&2
  return 1
}

find_sdk() {
  local wanted
  if look_for_sdk; then return; fi
  wanted=$(sed -n 's/.*"version": *"\([^"]*\)".*/\1/p' "$root/global.json")
  if install_sdk "$wanted" && look_for_sdk; then return; fi
  fail "$unusable" "The .NET SDK $wanted or a later ${wanted%.*} (global.json) is needed. Found:${seen:- none}." \
    "Install it from https://dotnet.microsoft.com/download, or into ~/.dotnet or $temp/dotnet-unix, then run this again."
}

# ---- real packages, or stand-ins -----------------------------------------------------------------------------------------------------
choose_packages() {
  local log=$temp/restore.log id missing=''
  echo 'First run: fetching packages. With an empty cache this takes a few minutes …' >&2
  if QUORUM_PACKAGES=real compile restore "$log"; then
    mode=real
  else
    # Only "no such package" (NU1101) and "no such version" (NU1102) count, and only for packages that have a stand-in.
    # A feed that does not answer (NU1301) is no reason to use stand-ins.
    if ! grep -q 'NU110[12]' "$log" || grep -q 'NU1301' "$log"; then
      show_errors "$log"
      fail "$unusable" "The packages could not be restored. Is the package feed reachable? QUORUM_PACKAGES=standins uses the included stand-ins for packages that the feed may lack."
    fi
    while read -r id; do
      # The stand-ins come with an older Nuke.
      [ -d "$root/workshop/standins/$id" ] || [ "$id" = Nuke.Common ] ||
        { show_errors "$log"; fail "$unusable" "The package feed lacks $id, which has no stand-in: add a feed that has it."; }
      missing=$missing$'\n'"  $id"
    done < <(sed -n 's/.*NU110[12]: Unable to find package \([A-Za-z0-9._-]*[A-Za-z0-9]\)[. ].*/\1/p' "$log" | LC_ALL=C sort -u)
    [ -n "$missing" ] || { show_errors "$log"; fail "$unusable" "The packages could not be restored."; }
    mode=standins
    printf '%s\n' "Using the included stand-ins for packages that this feed does not offer:$missing" \
      "Local runs need nothing more. AWS needs the real packages." >&2
  fi
  printf '%s\n' "$mode" >"$packages.$$" && mv -f "$packages.$$" "$packages"
}

# ---- compiling -----------------------------------------------------------------------------------------------------------------------
# In the root, for global.json; without our lock's descriptor, which a compiler server would keep.
compile() { # verb, log
  local line
  # MSBuild prints a line for each project that it has restored or compiled. Its errors are shown later, each of them once.
  run_msbuild "$1" 2>&1 </dev/null 9>&- | while IFS= read -r line || [ -n "$line" ]; do
    printf '%s\n' "$line"
    case $line in '  Restored '* | '  '*' -> '*.dll) printf '%s\n' "${line//"$root"\//}" >&2 ;; esac
  done >"$2"
}

run_msbuild() ( # verb
  # The compiler is tuned for a long life. In a short one, it spends a third of its time on optimising itself and collecting garbage.
  export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3000 DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=4000000
  export DOTNET_CLI_UI_LANGUAGE=en RunAnalyzers=$analyzers
  cd "$root" && "$dotnet" "$1" "$project" -nologo -v:m -tl:off -nodeReuse:false -clp:NoSummary -p:Configuration=Debug
)

show_errors() {
  if grep -qE 'error [A-Z]+[0-9]+' "$1"; then
    grep -E 'error [A-Z]+[0-9]+' "$1" | sed -e 's/^ *//' -e 's/ \[[^]]*proj\]$//' -e "s|^$root/||" | LC_ALL=C sort -u >&2
  else
    cat "$1" >&2
  fi
}

# The SDK reads these in each parent folder, where nobody looks for the cause of an error.
name_outer_files() {
  local folder=$root each
  while [ -n "$folder" ]; do
    folder=${folder%/*}
    for each in "$folder"/[Nn]u[Gg]et.[Cc]onfig "$folder"/{Directory.Build.rsp,.editorconfig,.globalconfig}; do
      [ ! -f "$each" ] || echo "This file of a parent folder also applies: $each" >&2
    done
  done
}

explain_compile() { # log
  show_errors "$1"
  name_outer_files
  ! grep -qE 'PackageSourceMapping is enabled.*[.]nuke.packages|[.]nuke.packages were not considered' "$1" ||
    fail "$unusable" "A nuget.config maps packages to sources, so NuGet skips .nuke/packages. Put this into nuget.config beside build.sh:" \
      '  <configuration><packageSources><add key="quorum" value=".nuke/packages" /></packageSources>' \
      '  <packageSourceMapping><packageSource key="quorum"><package pattern="*" /></packageSource></packageSourceMapping></configuration>'
  ! grep -q 'NU110[123].* Quorum[.]' "$1" ||
    fail "$unusable" "No feed has this version of Quorum. Correct QuorumVersion in Directory.Build.props," \
      "add a feed that has it, or put its packages into .nuke/packages."
  [ "$mode" != real ] || [ ! -d "$root/workshop/standins" ] ||
    fail 1 "The build does not compile. If you have changed no code, the cause may be Pulumi's or AWS's packages." \
      "A local cluster also runs on the included stand-ins. To switch to them, unset QUORUM_PACKAGES and run:" \
      "  echo standins >'$packages'"
  ! grep -q 'NU110[123].* Nuke[.]Common' "$1" ||
    fail "$unusable" "No feed has this version of Nuke.Common. Add a feed that has it, or set NukeVersion in Directory.Build.props" \
      "to a version that your feed has. Quorum works with 8.0.0 to 10.1.0."
  fail 1 "The build does not compile."
}

# The compiler overwrites files in place; a program that still runs from the folder keeps its own.
renew() {
  [ -d "$1" ] || return 0
  rm -rf "$1.new" && cp -Rp "$1" "$1.new" && rm -rf "$1" && mv "$1.new" "$1"
}

checksums() {
  printf '%s\n' "$mode|$analyzers"
  (cd "$root" && inputs "$1" | LC_ALL=C sort -u | tr '\n' '\0' | xargs -0 cksum)
}

refresh() {
  local started=$temp/build.started.$$ sums
  trap 'rm -f "$temp"/build.started.$$ "$state.$$"; unlock' EXIT
  find_sdk
  [ -n "$mode" ] || choose_packages
  : >"$started"
  sums=$(checksums "$started")
  # Times may change without content, as in a checkout to and fro.
  if ! { [ -f "$content" ] && [ -f "$state" ] && [ -f "$program" ] && [ "$sums" = "$(cat "$content")" ]; }; then
    echo 'Compiling the build …' >&2
    rm -f "$state" "$state.ps1"
    renew "$root/build/bin/Debug"
    rm -f "$program" # so that old code never runs, wherever the compiler writes
    QUORUM_PACKAGES=$mode compile build "$temp/compile.log" || explain_compile "$temp/compile.log"
    [ -f "$program" ] || fail 1 "The compiler did not write $program. Unset the variable or property that moves its output."
    printf '%s\n' "$sums" >"$content"
  fi
  "$dotnet" --list-runtimes | sed -n 's|^[^ ]* \([^ ]*\) \[\(.*\)\].*|\2/\1|p' >"$runtimes"
  { printf '%s\n%s\n' "$dotnet" "$mode|$analyzers|$on_path" && inputs "$started"; } >"$state.$$"
  touch -r "$started" "$state.$$"
  mv -f "$state.$$" "$state"
  rm -f "$started"
  trap - EXIT
  unlock
}

# ---- one at a time -------------------------------------------------------------------------------------------------------------------
readonly nameless_limit=25 # looks, 0.2 s apart
locked=''
lock() {
  if command -v flock >/dev/null 2>&1; then
    exec 9>"$temp/build.lock"
    flock -n 9 || { echo 'Waiting for another run that compiles …' >&2 && flock 9; }
    return
  fi
  local owner said='' nameless=0
  until mkdir "$temp/build.lock.d" 2>/dev/null; do
    owner=$(cat "$temp/build.lock.d/pid" 2>/dev/null || true)
    # No owner yet: it is between its two steps, unless that lasts. Renaming first lets only one of several remove a dead one's lock.
    [ -n "$owner" ] || nameless=$((nameless + 1))
    if { [ -n "$owner" ] && ! kill -0 "$owner" 2>/dev/null; } || [ "$nameless" -gt "$nameless_limit" ]; then
      nameless=0
      mv "$temp/build.lock.d" "$temp/build.lock.dead.$$" 2>/dev/null && rm -rf "$temp/build.lock.dead.$$"
      continue
    fi
    [ -n "$said" ] || echo 'Waiting for another run that compiles …' >&2
    said=1
    sleep 0.2
  done
  echo $$ >"$temp/build.lock.d/pid"
  locked=1
}

unlock() {
  [ -z "$locked" ] || rm -rf "$temp/build.lock.d"
  locked=''
  exec 9>&-
}

if ! is_current; then
  # If the build does not compile, nothing replaces the result of the previous run.
  rm -f "$root/artifacts/run.json" 2>/dev/null || true
  for each in "$temp/build.lock" "$root/build/bin" "$root/build/obj"; do
    [ ! -e "$each" ] || [ -w "$each" ] ||
      fail "$unusable" "$each cannot be written: another user has run the build here. Run it as that user, or in a clone of your own."
  done
  lock
  if is_current; then unlock; else refresh; fi
fi

case $dotnet in
  "$on_path") ;;
  *)
    export PATH="${dotnet%/*}:$PATH"
    ;;
esac
# The build writes the commands that it suggests for this shell.
export QUORUM_SHELL=posix
# A rehearsal only computes, so its hot code is optimised at once.
[ "${1:-}" != Rehearse ] || export DOTNET_TC_CallCountingDelayMs=0
exec "$dotnet" "$program" "$@"
