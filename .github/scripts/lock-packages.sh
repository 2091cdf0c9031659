#!/usr/bin/env bash
# Writes each project's packages.lock.json: the content that every package must have from now on. FOLDER has the cluster.
set -euo pipefail
cd "${FOLDER:-.}"
export QUORUM_PACKAGES=real
projects=(build/*.csproj infra/*.csproj)
[ ! -f Quorum.slnx ] || projects=(Quorum.slnx)
for project in "${projects[@]}"; do
  dotnet restore "$project" --force-evaluate -p:RestorePackagesWithLockFile=true -p:RestoreLockedMode=false
done
