#!/usr/bin/env bash
# Fails unless artifacts/packages has packages, all with the plain version of the tag GITHUB_REF_NAME.
# This prevents the publication of a version with the suffix standins or local.
set -euo pipefail

refuse() {
  echo "::error title=Nothing is published::$1"
  exit 1
}

version=${GITHUB_REF_NAME#v}
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || refuse "The tag $GITHUB_REF_NAME is not a release version. Push a tag such as v1.2.0."
remedy="Pack with: QUORUM_PACKAGES=real ./build.sh Pack --pack-version $version"
for package in artifacts/packages/*.nupkg; do
  [ -f "$package" ] || refuse "artifacts/packages has no packages. $remedy"
  [[ ${package##*/} =~ ^Quorum(\.[A-Za-z]+)+\."$version"\.nupkg$ ]] || refuse "$package is not a package of Quorum $version. $remedy"
done
