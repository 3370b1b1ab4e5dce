#!/usr/bin/env bash
# build-hashmap.sh COMMIT FOLDER: builds samples/Hashmap of a released commit into FOLDER, for tests that run nodes of
# two releases in one cluster.
set -euo pipefail

commit="${1:?build-hashmap.sh needs a commit}"
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
target="${2:?build-hashmap.sh needs a folder}"

if ! git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null; then
  echo "build-hashmap.sh: this clone does not have the released commit $commit. Get it with: git fetch --unshallow, or git fetch origin $commit" >&2
  exit 2
fi

source="$(mktemp -d)"
trap 'rm -rf "$source"' EXIT
git -C "$root" archive "$commit" | tar -x -C "$source"
dotnet build "$source/samples/Hashmap" -c Release -o "$target" --verbosity quiet -p:RunAnalyzers=false
