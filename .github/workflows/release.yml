# Builds and uploads the packages, then installs each one and clicks through it. For a tag, drafts a release once all tests pass.
# Packages are signed when the repository has the secrets.
name: release

on:
  push:
    tags: ['v*']
  pull_request:
    paths: ['build/**', 'scripts/release/**', '.github/workflows/release.yml']
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The base of the container image. Every installer includes it, and only Linux can make it.
  base:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm ci --no-audit --no-fund
      - run: node scripts/release/offline-base.ts
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: base-${{ matrix.runner }}
          path: build/base

  # Uploads before it tests, so the installers exist even when a test fails.
  package:
    needs: base
    strategy:
      fail-fast: false
      matrix:
        include:
          - runner: ubuntu-24.04
            target: --linux --x64
          - runner: ubuntu-24.04-arm
            target: --linux --arm64
          - runner: windows-2025
            target: --win --x64
          - runner: macos-15
            target: --mac
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm ci --no-audit --no-fund
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          pattern: base-*
          path: build/base
          merge-multiple: true
      - name: Package
        env:
          CSC_LINK: ${{ runner.os == 'macOS' && secrets.CSC_LINK || '' }}
          CSC_KEY_PASSWORD: ${{ secrets.CSC_KEY_PASSWORD }}
          WIN_CSC_LINK: ${{ runner.os == 'Windows' && secrets.WIN_CSC_LINK || '' }}
          WIN_CSC_KEY_PASSWORD: ${{ secrets.WIN_CSC_KEY_PASSWORD }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_APP_SPECIFIC_PASSWORD: ${{ secrets.APPLE_APP_SPECIFIC_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
        run: |
          # The signer rejects an empty certificate variable but accepts an unset one.
          if [ -z "$CSC_LINK" ]; then
            unset CSC_LINK CSC_KEY_PASSWORD APPLE_ID APPLE_APP_SPECIFIC_PASSWORD APPLE_TEAM_ID
            export CSC_IDENTITY_AUTO_DISCOVERY=false
          fi
          if [ -z "$WIN_CSC_LINK" ]; then unset WIN_CSC_LINK WIN_CSC_KEY_PASSWORD; fi
          npm run package -- ${{ matrix.target }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: packages-${{ matrix.runner }}
          path: |
            dist/orrery-*
            dist/latest*.yml
          if-no-files-found: error
      - name: Install and start the .deb
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq ./dist/orrery-*.deb xvfb xauth fuse3
          xvfb-run --auto-servernum npm run test:smoke -- --app "$(command -v orrery)"
          ORRERY_INSTALLED=/opt/Orrery/orrery xvfb-run --auto-servernum npm run test:installed
      - name: Start the AppImage
        if: runner.os == 'Linux'
        run: |
          image=$(realpath dist/orrery-*.AppImage)
          xvfb-run --auto-servernum npm run test:smoke -- --app "$image"
          ORRERY_INSTALLED=$image xvfb-run --auto-servernum npm run test:installed
      - name: Install the .deb in clean containers
        if: runner.os == 'Linux'
        run: |
          for image in debian:stable-slim ubuntu:24.04; do
            docker run --rm --shm-size 1g --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
              --volume "$PWD/dist:/dist:ro" --volume "$PWD/build/linux/try-package.sh:/try-package.sh:ro" "$image" sh /try-package.sh
          done
      - name: Install and start the Windows installer
        if: runner.os == 'Windows'
        shell: pwsh
        run: |
          $installer = Start-Process (Get-Item dist/orrery-*-win-x64.exe).FullName -ArgumentList /S -Wait -PassThru
          if ($installer.ExitCode -ne 0) { exit $installer.ExitCode }
          # A new terminal would read the PATH that the installer wrote.
          $env:Path += ';' + [Environment]::GetEnvironmentVariable('Path', 'User')
          npm.cmd run test:smoke -- --app (Get-Command orrery.cmd).Source
          if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
          $env:ORRERY_INSTALLED = Join-Path (Split-Path (Split-Path (Get-Command orrery.cmd).Source)) orrery.exe
          $env:ORRERY_JOURNEY_ENGINE = 'process'
          npm.cmd run test:installed
      - name: Install and start the .dmg
        if: runner.os == 'macOS'
        run: |
          hdiutil attach dist/orrery-*-mac-arm64.dmg -nobrowse -mountpoint "$RUNNER_TEMP/dmg"
          ditto "$RUNNER_TEMP/dmg/orrery.app" /Applications/orrery.app
          hdiutil detach "$RUNNER_TEMP/dmg"
          npm run test:smoke -- --app /Applications/orrery.app/Contents/MacOS/orrery
          ORRERY_INSTALLED=/Applications/orrery.app/Contents/MacOS/orrery ORRERY_JOURNEY_ENGINE=process npm run test:installed

  # The npm package and the bill of materials.
  tarball:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      - run: mkdir dist && npm pack --silent --pack-destination dist
      - run: node scripts/release/licences.ts dist/licences.txt dist/orrery-sbom.cdx.json
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: packages-npm
          path: dist/orrery-*
          if-no-files-found: error
      - name: Install and start the tarball
        run: |
          npm install --global ./dist/orrery-*.tgz
          npm run test:smoke -- --app "$(command -v orrery)"

  # Pull requests run ci.yml already.
  test:
    if: github.event_name != 'pull_request'
    uses: ./.github/workflows/ci.yml
    with: { full: true }

  # The end-to-end tests in the real Electron. They stop the application with SIGTERM, which Windows does not have.
  electron:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm ci --no-audit --no-fund
      - if: runner.os == 'Linux'
        run: |
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          sudo bash scripts/ci-setup.sh
          xvfb-run --auto-servernum npm run e2e:electron
      - if: runner.os == 'macOS'
        env:
          ORRERY_JOURNEY_ENGINE: process
        run: npm run e2e:electron

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [package, tarball, test, electron]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          pattern: packages-*
          path: packages
          merge-multiple: true
      - name: Checksums
        working-directory: packages
        run: sha256sum -- * > SHA256SUMS
      - name: Draft
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.ref_name }}
        run: gh release create "$TAG" --draft --verify-tag --title "$TAG" --notes-file docs/changelog.md packages/*
