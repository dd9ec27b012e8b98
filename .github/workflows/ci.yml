# Runs .ci/run on each change. For a tag such as v1.3.0, it runs all slices, and then publishes the release.
# Set the repository's variable REGISTRY to the host of GitHub's container registry before the first tag.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # The tests install Debian's packages, and create network namespaces and small disks.
    container:
      image: debian:12
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0
    steps:
      - name: Install what the next steps need
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the tests of upgrades build earlier releases
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - uses: actions/setup-go@v6
        with: {go-version: stable, cache: false}
      - uses: actions/setup-node@v5
        with: {node-version: "22"}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - name: Run the checks
        env:
          SLICE: ${{ github.ref_type == 'tag' && 'all' || '' }}
        run: git config --global --add safe.directory "$PWD" && .ci/run

  publish:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    env:
      REGISTRY: ${{ vars.REGISTRY }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - name: Check the tag, and name the images
        run: |
          version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "::error::pom.xml has the version $version"; exit 1; }
          [ -n "$REGISTRY" ] || { echo "::error::Set the repository's variable REGISTRY"; exit 1; }
          printf 'VERSION=%s\nIMAGE=%s\n' "$version" "$REGISTRY/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - name: Build the files
        run: make release
      - name: Build the images
        run: |
          docker build -f deploy/docker/Dockerfile --build-arg COMMIT="$GITHUB_SHA" -t "$IMAGE:$VERSION" .
          docker build -f deploy/docker/Dockerfile --build-arg COMMIT="$GITHUB_SHA" --target etcd -t "$IMAGE-etcd:$VERSION" .
          docker build -f deploy/docker/operator.Dockerfile -t "$IMAGE-operator:$VERSION" .
      - name: Publish the images and the chart
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for image in "$IMAGE" "$IMAGE-etcd" "$IMAGE-operator"; do docker push "$image:$VERSION"; done
          helm push "target/release/raftkv-$VERSION.tgz" "oci://$IMAGE/charts"
      - name: Publish the files
        working-directory: target/release
        run: |
          # A release holds no directories, so the Maven repository becomes one file.
          tar -czf "raftkv-$VERSION-maven.tar.gz" maven
          sha256sum raftkv* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "RaftKV $VERSION" \
            --notes "See docs/changelog.md and docs/upgrades.md. The image is $IMAGE:$VERSION." raftkv* SHA256SUMS
