# Builds the packages of a tag, tries those with a static binary on Ubuntu, and attaches all to a release.
name: release
on:
  push:
    tags: ['v*']
  workflow_dispatch:
permissions:
  contents: read
jobs:
  package:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Build on Debian 13
        run: docker run --rm --env GITHUB_REPOSITORY --volume "$PWD:/source" gcc:16-trixie sh -c 'apt-get update && /source/tools/release/package /source/dist'
      - name: Allow user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Try the archive, without root
        working-directory: ${{ runner.temp }}
        run: |
          tar -xf "$GITHUB_WORKSPACE"/dist/gyre-*.tar.gz --strip-components 1
          [ "$GITHUB_REF_TYPE" != tag ] || [ "$(bin/gyre --version)" = "gyre ${GITHUB_REF_NAME#v}" ]
          bin/gyre new python lin-kv --server
          bin/gyre test -w lin-kv --bin lin-kv/lin-kv-adapter.py --node-count 1 --time-limit 10 --seed 1 --doublecheck
          bin/gyre check share/doc/gyre/docs/guides/checking-histories/history.edn --consistency-models snapshot-isolation
          bin/gyre test -w echo --bin share/doc/gyre/docs/tutorial/01-echo/echo.py --time-limit 10 --seed 1
      - name: Try the wheel and the npm package
        working-directory: ${{ runner.temp }}
        run: |
          mkdir with-pip with-npm
          cd with-pip
          python3 -m venv ../venv
          ../venv/bin/pip install --no-index "$GITHUB_WORKSPACE"/dist/*.whl
          (PATH=$RUNNER_TEMP/venv/bin:$PATH && gyre new python workload && gyre sweep --shrink-budget 5) || [ $? -eq 1 ]
          ls seeds/*.json
          cd ../with-npm
          npm init --yes
          npm install "$GITHUB_WORKSPACE"/dist/*.tgz
          (npx gyre new javascript workload && npx gyre sweep --shrink-budget 5) || [ $? -eq 1 ]
          ls seeds/*.json
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: |
            dist/*.tar.gz
            dist/*.deb
  release:
    if: github.ref_type == 'tag'
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
          path: dist
      - name: Make the other packages, from the archives of both CPUs
        run: tools/release/repackage.py dist "${GITHUB_REF_NAME#v}"
      - working-directory: dist
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum gyre* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes gyre* SHA256SUMS
