#!/usr/bin/env bash
# Runs Deploy and Test in a fresh clone of the last commit, set up as on a user's machine instead of as in CI: a user who is not root,
# a second package feed, a space and an umlaut in the path, a linked temporary folder, a Turkish locale, and no ../shared.
# Needs Linux, python3 and the sources of the locales. Root runs the commands as the user nobody.
set -euo pipefail
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
clone="$work/My Projects/Bücher/quorum"
feed_pid=''
switch_user=()

# Starts a feed that has no packages, and adds it to the machine's own feeds.
add_feed() {
  local port
  mkdir "$work/feed"
  exec 3< <(exec python3 -u -m http.server --bind 127.0.0.1 --directory "$work/feed" 0 2>"$work/feed.log")
  feed_pid=$!
  read -r _ _ _ _ _ port _ <&3
  cat >"$work/feed/index.json" <<JSON
{"version": "3.0.0", "resources": [{"@id": "http://127.0.0.1:$port/packages/", "@type": "PackageBaseAddress/3.0.0"}]}
JSON
  cat >"$work/nuget.config" <<XML
<configuration><packageSources>
  <add key="company" value="http://127.0.0.1:$port/index.json" allowInsecureConnections="true" />
</packageSources></configuration>
XML
  [ ! -d "$HOME/.nuget/NuGet" ] || cp -R "$HOME/.nuget/NuGet" "$work/home/.nuget/"
}

build() {
  "${switch_user[@]}" env -u TreatWarningsAsErrors -u QUORUM_COMPILED -u NUGET_PACKAGES -u NUKE_ROOT \
    HOME="$work/home" TMPDIR="$work/tmp" LOCPATH="$work/locales" LC_ALL=tr_TR.UTF-8 LANG=tr_TR.UTF-8 \
    DOCKER_HOST=unix:///no/engine/docker.sock "$clone/build.sh" "$@"
}

clean_up() {
  [ ! -e "$clone/.nuke/temp/local/local/pid" ] || build LocalDown --forget || true
  [ -z "$feed_pid" ] || kill "$feed_pid"
  mkdir -p "$repository/artifacts/other-machine"
  [ ! -d "$clone/artifacts" ] || cp -R "$clone/artifacts/." "$repository/artifacts/other-machine"
  rm -rf "$work"
}
trap clean_up EXIT

# With hard links, the change of owner below would also change the files of this repository.
git clone --quiet --no-hardlinks "$repository" "$clone"
mkdir -p "$work/home/.nuget" "$work/private/tmp" "$work/locales"
ln -s private/tmp "$work/tmp"
localedef --inputfile tr_TR --charmap UTF-8 "$work/locales/tr_TR.UTF-8"
add_feed
if [ "$(id -u)" = 0 ]; then
  chown -R nobody: "$work"
  switch_user=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
fi

cd "$clone"
build Deploy
grep -q 'GET /packages/' "$work/feed.log" || { echo 'The build did not use the second feed.' >&2 && exit 1; }
build LocalDown --forget
build Test
