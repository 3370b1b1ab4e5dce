# For a service created with `dotnet new akkaraft`. Copy this file there and run:
#   dotnet publish Service --output publish
#   dotnet tool install AkkaRaft.Tool --tool-path tools
#   docker build --tag orders:1 .
# Any image with the ASP.NET Core 10 runtime can replace the first two instructions.
FROM ubuntu:24.04
RUN apt-get update \
    && apt-get install --yes --no-install-recommends aspnetcore-runtime-10.0 \
    && rm -rf /var/lib/apt/lists/*

RUN install --directory --owner 1654 --group 1654 /var/lib/orders /var/backups/orders
COPY tools /opt/akkaraft
COPY publish /app
# The tool reads appsettings.json in the working directory, and the container's environment.
WORKDIR /app
ENV PATH="/opt/akkaraft:${PATH}"
ENV ASPNETCORE_HTTP_PORTS=8080
ENV Raft__AutoJoin=true
ENV Raft__DataDir=/var/lib/orders/raft
ENV Raft__Backup__Folder=/var/backups/orders
USER 1654:1654
EXPOSE 8080 4051
ENTRYPOINT ["dotnet", "Service.dll"]
