# Sweeps a test from gyre.toml. A pull request fails only for failures that it introduces.
name: gyre
on:
  pull_request:
  push:
    branches: [main, master]
permissions:
  contents: read
env:
  TEST: ci          # the name of a test in gyre.toml
  PROGRAM: ids.py   # the test's program or compose file
  BUILD: 'true'     # the command that builds it, such as `go build -o server .` or `docker compose build`
  SEEDS: 1-100
jobs:
  sweep:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 2
      - name: Allow user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install gyre
        env:
          GYRE_URL: ${{ vars.GYRE_URL }}
        run: |
          [ -z "$GYRE_URL" ] || curl --fail --location --silent --show-error --output .github/gyre.tar.gz "$GYRE_URL"
          tar -xf .github/gyre.tar.gz -C "$RUNNER_TEMP" --strip-components 1
          echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      - name: Sweep
        run: |
          against=()
          if [ "$GITHUB_EVENT_NAME" = pull_request ]; then
            # A pull request is checked out as a merge, whose first parent is its base.
            git worktree add --detach "$RUNNER_TEMP/base" HEAD^
            (cd "$RUNNER_TEMP/base" && sh -c "$BUILD")
            against=(--against "$RUNNER_TEMP/base/$PROGRAM")
            if [[ $PROGRAM == *.y*ml ]]; then
              # The next build gives its images the same names.
              (cd "$RUNNER_TEMP/base" && docker compose -f "$PROGRAM" pull --ignore-buildable --policy missing &&
                docker compose -f "$PROGRAM" config --images | xargs docker save -o "$RUNNER_TEMP/base.tar")
              against[1]+=",$RUNNER_TEMP/base.tar"
            fi
          fi
          sh -c "$BUILD"
          if [[ $PROGRAM == *.y*ml ]]; then docker compose -f "$PROGRAM" pull --ignore-buildable --policy missing; fi
          gyre sweep "$TEST" --seeds "$SEEDS" "${against[@]}" --ci github --junit gyre.xml --store gyre-store --keep 3
      - name: Explain the first failure
        if: failure()
        run: |
          if [ -e gyre-store/latest ]; then
            gyre explain >>"$GITHUB_STEP_SUMMARY"
            gyre explain --html gyre.html
            # The pack has your programs and the files that they read. Delete this line to keep them private.
            gyre pack gyre-store/latest failure.pack
          fi
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: gyre
          path: |
            gyre.xml
            gyre.html
            failure.pack
            gyre-store
