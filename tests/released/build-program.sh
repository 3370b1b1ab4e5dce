#!/usr/bin/env bash
# build-program.sh COMMIT SAMPLE FOLDER: builds a sample of a released commit into FOLDER, with that release's library,
# for tests that run nodes of two releases in one cluster.
set -euo pipefail

commit="${1:?build-program.sh needs a commit}"
sample="${2:?build-program.sh needs a sample, such as Hashmap}"
target="${3:?build-program.sh needs a folder}"

source="$(mktemp -d)"
trap 'rm -rf "$source"' EXIT
bash "$(dirname "${BASH_SOURCE[0]}")/source.sh" "$commit" "$source"
# Analyzers, XML documentation and nullable warnings take time and change no code.
dotnet build "$source/samples/$sample" -c Release -o "$target" -v quiet -p:RunAnalyzers=false -p:RollForward=Major \
  -p:GenerateDocumentationFile=false -p:Nullable=annotations
