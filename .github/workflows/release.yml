# A version tag publishes a release. A manual run only builds and tests the artifacts.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
  workflow_dispatch:
permissions:
  contents: read

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-24.04, target: x86_64-unknown-linux-gnu }
          - { runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu }
          - { runner: macos-15, target: aarch64-apple-darwin }
          - { runner: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.runner }}
    defaults:
      run:
        shell: bash
    env:
      RUSTUP_TOOLCHAIN: "1.95"
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Check the tag
        if: github.ref_type == 'tag'
        run: |
          if ! grep -qxF "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml; then
            echo "::error::the tag $GITHUB_REF_NAME is not the version in Cargo.toml"
            exit 1
          fi
          if [[ $GITHUB_REF_NAME == *-dev ]]; then
            echo "::error::$GITHUB_REF_NAME is a version between releases"
            exit 1
          fi
          simulator=$(node web/simulator/version.mjs)
          if [ "$simulator" != "${GITHUB_REF_NAME#v}" ]; then
            echo "::error::the page's simulator has version $simulator; run 'web/build --simulator'"
            exit 1
          fi
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - run: packaging/build archive
      - run: packaging/build wheel
      - run: packaging/test target/dist
      - name: Try the action on a real runner
        if: runner.os == 'Linux'
        uses: ./
        with:
          archive: target/dist/coordination-ceiling-${{ matrix.target }}.tgz
          scenario: scenarios/hub_ceiling.toml
          base: ${{ github.sha }}
      - name: Write the page of index.html as one file
        if: matrix.target == 'x86_64-unknown-linux-gnu'
        run: |
          mkdir "$RUNNER_TEMP/ceiling"
          tar --extract --file target/dist/coordination-ceiling-x86_64-unknown-linux-gnu.tgz --directory "$RUNNER_TEMP/ceiling"
          ceiling=$(find "$RUNNER_TEMP/ceiling" -type f -name ceiling)
          "$ceiling" report --site site
      - uses: actions/upload-pages-artifact@v4
        if: matrix.target == 'x86_64-unknown-linux-gnu'
        with:
          path: site
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          path: target/dist
          if-no-files-found: error

  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          path: dist
          pattern: "*-*-*"
          merge-multiple: true
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes "--prerelease=$PRERELEASE" dist/*

  pages:
    # A prerelease does not replace the page.
    if: ${{ !contains(github.ref_name, '-') }}
    needs: publish
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
