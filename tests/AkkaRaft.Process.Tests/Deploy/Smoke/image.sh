#!/usr/bin/env bash
# image.sh DEBIAN_TAR DOTNET NUGET_PACKAGES
# Builds the Dockerfile in the folder Orders without a network. Writes the base's files to the folder debian, the
# image's files to the folder image, and the image's settings to image.json.
set -euo pipefail

# buildah keeps a cache in /var/lib, whatever its options say.
mount -t tmpfs tmpfs /var/lib
export TMPDIR=$PWD
buildah() { command buildah --root "$PWD/storage" --runroot /run/storage --storage-driver vfs "$@"; }

# Debian stands in for the base image. Its .NET packages are empty, and the machine's .NET is mounted in their place.
mkdir debian
tar --extract --file "$1" --directory debian --exclude './dev/*'
truncate --size 0 debian/etc/apt/sources.list debian/etc/resolv.conf
for package in aspnetcore-runtime-11.0 dotnet-sdk-11.0 software-properties-common; do
  printf '%s\n' "Package: $package" 'Status: install ok installed' 'Version: 11' 'Architecture: all' \
    'Maintainer: none' 'Description: stand-in' '' >> debian/var/lib/dpkg/status
done
ln --symbolic /usr/share/dotnet/dotnet debian/usr/bin/dotnet
ln --symbolic /bin/true debian/usr/bin/add-apt-repository
mkdir --parents debian/root/.nuget/NuGet
echo '<configuration><packageSources><add key="cache" value="/nuget" /></packageSources></configuration>' \
  > debian/root/.nuget/NuGet/NuGet.Config

base=$(buildah from scratch)
buildah add --quiet "$base" debian /
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
  --env NUGET_CERT_REVOCATION_MODE=offline --env DOTNET_CLI_TELEMETRY_OPTOUT=1 \
  --env DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true --env UseSharedCompilation=false "$base"
buildah commit --quiet --rm "$base" "docker.io/library/$(awk '$1 == "FROM" { print $2; exit }' Orders/Dockerfile)"

buildah build --isolation chroot --pull-never --volume "$2:/usr/share/dotnet:ro" --volume "$3:/nuget:ro" \
  --tag orders:1 Orders
buildah inspect --type image orders:1 > image.json
mv "$(buildah mount "$(buildah from --pull-never orders:1)")" image
