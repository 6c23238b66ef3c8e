# The gate on Linux, or all tests if a caller asks for them; the smoke test and the unit tests on Windows and macOS.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      full: { type: boolean, default: false }

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - name: Allow the user namespaces that some tests create
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo bash scripts/ci-setup.sh ${{ !inputs.full && '--gate' || '' }}
      - run: npm ci --no-audit --no-fund
      - if: ${{ !inputs.full }}
        run: npm test -- --gate
      - if: ${{ inputs.full }}
        run: npm run test:full

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        runner: [windows-2025, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm ci --no-audit --no-fund
      - run: npm run test:smoke
      - run: npm run test:unit
        if: ${{ !cancelled() }}
