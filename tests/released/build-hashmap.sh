#!/usr/bin/env bash
# build-hashmap.sh COMMIT FOLDER: builds samples/Hashmap of a released commit into FOLDER, for tests that run nodes of
# two releases in one cluster.
set -euo pipefail

commit="${1:?build-hashmap.sh needs a commit}"
target="${2:?build-hashmap.sh needs a folder}"

source="$(mktemp -d)"
trap 'rm -rf "$source"' EXIT
bash "$(dirname "${BASH_SOURCE[0]}")/source.sh" "$commit" "$source"
# Analyzers, XML documentation and nullable warnings take time and change no code.
dotnet build "$source/samples/Hashmap" -c Release -o "$target" -v quiet -p:RunAnalyzers=false -p:RollForward=Major \
  -p:GenerateDocumentationFile=false -p:Nullable=annotations
