# Publishes a release when a tag such as v1.0.0 is pushed. docs/internals/releasing.md lists the secrets and variables.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/nightly.yml

  advisories:
    uses: ./.github/workflows/advisories.yml

  build:
    needs: [test, advisories]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # The distribution that the image is based on.
    container: debian:12-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git binutils curl libatomic1
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - run: git config --global --add safe.directory '*'
      - name: Check that the tag matches the version
        run: grep -Fx "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - uses: ./.github/actions/tools
      - run: scripts/release --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@330a01c490aca151604b8cf639adc76d48f6c5d4 # v5.0.0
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
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0 # v5.0.0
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
      - uses: actions/upload-artifact@330a01c490aca151604b8cf639adc76d48f6c5d4 # v5.0.0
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
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0 # v5.0.0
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
