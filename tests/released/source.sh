#!/usr/bin/env bash
# source.sh COMMIT FOLDER: unpacks the files of a released commit into FOLDER.
set -euo pipefail

root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
commit="${1:?source.sh needs a commit}"
target="${2:?source.sh needs a folder}"

if ! git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null; then
  echo "source.sh: this clone does not have the released commit $commit." >&2
  echo "           Get it with: git fetch --unshallow, or git fetch origin $commit" >&2
  exit 2
fi

mkdir -p "$target"
git -C "$root" archive "$commit" | tar -x -C "$target"
# The releases refuse a newer major version of the SDK.
cp "$root/global.json" "$target/"
