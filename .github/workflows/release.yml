# Publishes a release when a tag such as v0.1.0 is pushed. docs/internals/releasing.md lists the secrets and variables.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/nightly.yml

  build:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # The distribution that the image is based on.
    container: debian:12
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git binutils curl libatomic1
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory '*'
      - name: Check that the tag matches the version
        run: grep -Fx "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - uses: ./.github/actions/tools
      - run: scripts/release --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v5
        with:
          name: unsigned
          path: target/release

  # A separate machine, so that neither Maven's plugins nor the built code can read the key.
  sign:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: release
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: unsigned
          path: target/release
      - name: Import the signing key
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: printenv SIGNING_KEY | gpg --batch --import
      - env:
          SIGNING_KEY_ID: ${{ vars.SIGNING_KEY_ID }}
        run: scripts/sign-release "$SIGNING_KEY_ID" target/release
      - uses: actions/upload-artifact@v5
        with:
          name: release
          path: target/release

  publish:
    needs: sign
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
          path: release
      - run: mkdir unpacked && tar xzf release/*-with-java.tar.gz -C unpacked --strip-components 1
      - name: Build the image and start a node in it
        run: |
          podman build -f unpacked/conf/docker/Dockerfile -t ritsem unpacked
          podman run --detach --name ritsem ritsem
          timeout 120 sh -c 'until podman exec ritsem ritsem health; do sleep 1; done'
          podman stop ritsem
      - name: Upload the bundle to Maven Central
        if: vars.CENTRAL_UPLOAD_URL != ''
        env:
          URL: ${{ vars.CENTRAL_UPLOAD_URL }}
          TOKEN: ${{ secrets.CENTRAL_TOKEN }}
        run: curl --fail-with-body --header "Authorization:Bearer $TOKEN" --form "bundle=@release/ritsem-${GITHUB_REF_NAME#v}-maven.zip" "$URL"
      - name: Push the image
        if: vars.IMAGE_REPOSITORY != ''
        env:
          IMAGE: ${{ vars.IMAGE_REPOSITORY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          printenv REGISTRY_PASSWORD | podman login --username "$REGISTRY_USER" --password-stdin "${IMAGE%%/*}"
          podman push ritsem "$IMAGE:${GITHUB_REF_NAME#v}"
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk '/^## / { section++ } section == 1' unpacked/CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" release/* --repo "$GITHUB_REPOSITORY" --verify-tag --notes-file notes.md
