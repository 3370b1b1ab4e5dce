name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# Each job installs it into a folder of its own: global.json would also accept one of the runner's SDKs.
env:
  SDK: 11.0.100

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        verb: [demo, test, test slow]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests build the last release
      - uses: actions/setup-dotnet@v4
        env:
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
        with:
          dotnet-version: ${{ env.SDK }}
      # As root, so that no test is skipped: with CI=true a skip is a failure.
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" CI=true ./build.sh ${{ matrix.verb }}

  smoke:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        env:
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
        with:
          dotnet-version: ${{ env.SDK }}
      - uses: mamba-org/setup-micromamba@v2 # the build installs actionlint and Kubernetes with it
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" CI=true ./build.sh smoke

  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        env:
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
        with:
          dotnet-version: ${{ env.SDK }}
      - name: Build the image of a new service
        run: |
          ./build.sh pack
          dotnet new install artifacts/packages/AkkaRaft.Templates.*.nupkg
          dotnet new akkaraft --output "$RUNNER_TEMP/Orders"
          cp --recursive artifacts/packages samples/deploy/Dockerfile "$RUNNER_TEMP/Orders"
          docker build --tag orders:1 "$RUNNER_TEMP/Orders"
      - name: Create the secret
        run: |
          dotnet tool install AkkaRaft.Tool --tool-path "$RUNNER_TEMP/tools" --add-source "$PWD/artifacts/packages"
          PATH="$RUNNER_TEMP/tools:$PATH"
          cd samples/deploy
          (umask 077 && akkaraft secret new > raft.secret)
      - uses: helm/kind-action@v1.14.0
        with:
          cluster_name: kind
      - name: Apply the manifest, and keep a write through a rolling update
        run: |
          kind load docker-image orders:1
          kubectl config set-context --current --namespace orders
          cd samples/deploy
          kubectl apply --filename kubernetes.yaml
          kubectl create secret generic orders-raft --namespace orders --from-file raft.secret --dry-run=client \
            --output yaml | kubectl apply --filename -
          kubectl rollout status statefulset orders --timeout 5m
          seat=/api/v1/namespaces/orders/services/orders:http/proxy/seats/A1
          echo | kubectl replace --raw "$seat?buyer=ann" --filename -
          kubectl rollout restart statefulset orders
          kubectl rollout status statefulset orders --timeout 10m
          test "$(kubectl get --raw "$seat")" = ann
          kubectl exec orders-0 -- akkaraft status
      - if: failure()
        run: |
          kubectl describe statefulsets,pods
          kubectl logs --selector app=orders --prefix --tail 200

  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        env:
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
        with:
          dotnet-version: ${{ env.SDK }}
      - run: ./build.sh docs
      - uses: actions/upload-pages-artifact@v3
        with:
          path: artifacts/site

  publish-site:
    if: github.event_name == 'push' && vars.PUBLISH_SITE == 'true'
    needs: [site, linux]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: pwsh
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        env:
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
        with:
          dotnet-version: ${{ env.SDK }}
      - run: ./build.ps1 demo
      - if: runner.os == 'Windows'
        run: ./build.cmd help
      # Tests that need Linux are skipped here, and must not count as failures.
      - run: $env:CI = 'false'; ./build.ps1 test all
