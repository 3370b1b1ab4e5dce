# For a service created with `dotnet new akkaraft`. Copy this file there, and AkkaRaft's packages into the folder
# `packages` beside it, unless a NuGet source in the service's nuget.config has them. Then run:
#   docker build --tag orders:1 .
# .NET comes from Ubuntu's .NET backports, at its current patch level. Change the tag to update the rest.
FROM ubuntu:noble-20261110.1 AS runtime
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates software-properties-common \
    && add-apt-repository --yes ppa:dotnet/backports \
    && apt-get install --yes --no-install-recommends aspnetcore-runtime-11.0 \
    && apt-get purge --yes --auto-remove software-properties-common \
    && rm -rf /var/lib/apt/lists/*

# The service and the tool are built here, for the image's system and processor.
FROM runtime AS build
RUN apt-get update && apt-get install --yes --no-install-recommends dotnet-sdk-11.0
WORKDIR /source
COPY . .
RUN mkdir --parents packages && dotnet nuget add source /source/packages --name image
RUN dotnet publish Service --output /app
# The tool has the version of the library that the service uses.
RUN version="$(grep --only-matching --max-count 1 --perl-regexp '"AkkaRaft/\K[^"]+' /app/Service.deps.json)" \
    && dotnet tool install AkkaRaft.Tool --version "$version" --tool-path /opt/akkaraft \
    && chmod --recursive a+rX /app /opt/akkaraft

FROM runtime
RUN install --directory --owner 1654 --group 1654 /var/lib/orders /var/backups/orders /etc/orders/secret
COPY --from=build /opt/akkaraft /opt/akkaraft
COPY --from=build /app /app
# The tool reads appsettings.json in the working directory, and the container's environment.
WORKDIR /app
ENV PATH="/opt/akkaraft:${PATH}"
# Callers use port 8080. Only port 9090 serves /metrics, so do not publish it with the other.
ENV ASPNETCORE_HTTP_PORTS=8080;9090
ENV MetricsPort=9090
ENV Raft__AutoJoin=true
ENV Raft__DataDir=/var/lib/orders/raft
ENV Raft__Backup__Folder=/var/backups/orders
USER 1654:1654
EXPOSE 8080 4051
ENTRYPOINT ["dotnet", "Service.dll"]
