# Runs .ci/run on each change, and the README's commands on other machines. Every night, and for a tag such as
# v2.0.0, it runs all slices. A tag then publishes the release; docs/hacking.md has the settings that the first one needs.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  REGISTRY: ${{ vars.REGISTRY }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The tests install Debian's packages, and create network namespaces and small disks.
    container:
      image: debian:12
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0
    steps:
      - name: Install what the next steps need
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git libatomic1
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the tests of upgrades build earlier releases
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - uses: actions/setup-go@v7
        with: {go-version: "1.27", cache: false}
      - uses: actions/setup-node@v7
        with: {node-version: "26"}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - name: Install Python # the builds of setup-python need Ubuntu's newer C library
        run: |
          micromamba create -q -y -p /opt/python -c conda-forge python=3.15 pip
          mkdir /opt/python/only && ln -s /opt/python/bin/python3 /opt/python/only/ # not its OpenSSL and other tools
          echo /opt/python/only >>"$GITHUB_PATH"
      - name: Run the checks
        env:
          HOME: /root # where Java looks, too
          SLICE: ${{ (github.ref_type == 'tag' || github.event_name == 'schedule') && 'all' || '' }}
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: git config --global --add safe.directory "$PWD" && .ci/run

  readme:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {machine: ubuntu-24.04, java: "27"} # as "tested" in bootstrap/src/dist/bin/find-java
          - {machine: ubuntu-24.04-arm, java: "25"}
          - {machine: macos-15, java: "25"}
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - run: PATH=$(.ci/maven):$PATH .ci/first-command "$JAVA_HOME"
      - run: PATH=$(.ci/maven):$PATH mvn -B -ntp verify

  # Each machine builds its own images, since the build runs the server for the AOT caches.
  images:
    if: github.ref_type == 'tag'
    needs: [test, readme]
    strategy:
      matrix:
        include:
          - {machine: ubuntu-24.04, architecture: amd64}
          - {machine: ubuntu-24.04-arm, architecture: arm64}
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 45
    permissions:
      contents: read
      packages: write
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - name: Check the tag, and name the images
        run: .ci/tag >>"$GITHUB_ENV"
      - name: Build and push the images
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          push() {
            docker build --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              -t "$1:$VERSION-$ARCHITECTURE" "${@:2}" .
            docker push "$1:$VERSION-$ARCHITECTURE"
          }
          push "$IMAGE" -f deploy/docker/Dockerfile --build-arg COMMIT="$GITHUB_SHA"
          push "$IMAGE-etcd" -f deploy/docker/Dockerfile --build-arg COMMIT="$GITHUB_SHA" --target etcd
          push "$IMAGE-operator" -f deploy/docker/operator.Dockerfile

  publish:
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - name: Check the tag, and name the images
        run: .ci/tag >>"$GITHUB_ENV"
      - name: Build the files
        run: PATH=$(.ci/maven):$PATH make release
      - name: Publish the images and the chart
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for image in "$IMAGE" "$IMAGE-etcd" "$IMAGE-operator"; do
            docker buildx imagetools create -t "$image:$VERSION" "$image:$VERSION"-{amd64,arm64}
          done
          helm push "target/release/raftkv-$VERSION.tgz" "oci://$IMAGE/charts"
      - name: Publish the files
        working-directory: target/release
        run: |
          # A release holds no directories, so the Maven repository becomes one file.
          tar -czf "raftkv-$VERSION-maven.tar.gz" maven
          sha256sum raftkv* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "RaftKV $VERSION" \
            --notes "See docs/changelog.md and docs/upgrades.md. The image is $IMAGE:$VERSION." raftkv* SHA256SUMS

  # A deployment replaces the whole site, so it takes the libraries of all releases.
  maven-repository:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    concurrency: pages
    environment: github-pages
    permissions:
      contents: read
      pages: write
      id-token: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - name: Collect the libraries
        run: |
          mkdir _site
          gh api --paginate "repos/$GH_REPO/releases" \
            --jq '.[] | select((.draft | not) and any(.assets[]; .name | endswith("-maven.tar.gz"))) | .tag_name' |
            while read -r tag; do
              gh release download "$tag" --pattern '*-maven.tar.gz' --output - | tar -xz -C _site
            done
          test -d "_site/maven/io/raftkv/raftkv-client/${GITHUB_REF_NAME#v}"
      - uses: actions/upload-pages-artifact@v3
        with: {path: _site}
      - uses: actions/deploy-pages@v4
