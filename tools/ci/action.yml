name: gyre
description: Replays seeds/, sweeps a test of gyre.toml, and uploads a pack for each failure
inputs:
  test:
    description: The name of the test in gyre.toml
    default: default
  time-budget:
    description: Seconds after which the sweep starts no new seeds. Without `seeds` in the test, each scheduled job gets new ones.
    default: '300'
  shrink-budget:
    description: Seconds for shrinking each failure
    default: '30'
  arguments:
    description: More options for `gyre sweep`, separated by spaces
    default: ''
  build:
    description: A shell command that builds the programs or images
    default: ''
  against:
    description: The test's program or compose file. If set, a pull request fails only for failures that its base lacks.
    default: ''
  packs:
    description: true uploads each pack that needs no uncommitted file or private variable. all uploads every pack, false none.
    default: 'true'
  archive:
    description: Path or URL of a release archive. The default is gyre on PATH, or the release of this action's version.
    default: ''
  working-directory:
    description: The directory of gyre.toml
    default: .
  artifact:
    description: The name of the uploaded artifact
    default: gyre
runs:
  using: composite
  steps:
    - id: sweep
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      # These names start with ACTIONS_, so gyre keeps them out of the environment of a run.
      env:
        ACTIONS_GYRE_AGAINST: ${{ inputs.against }}
        ACTIONS_GYRE_ARCHIVE: ${{ inputs.archive }}
        ACTIONS_GYRE_ARGUMENTS: ${{ inputs.arguments }}
        ACTIONS_GYRE_BUILD: ${{ inputs.build }}
        ACTIONS_GYRE_PACKS: ${{ inputs.packs }}
        ACTIONS_GYRE_REPOSITORY: ${{ github.action_repository }}
        ACTIONS_GYRE_SHRINK_BUDGET: ${{ inputs.shrink-budget }}
        ACTIONS_GYRE_TEST: ${{ inputs.test }}
        ACTIONS_GYRE_TIME_BUDGET: ${{ inputs.time-budget }}
      run: bash "$GITHUB_ACTION_PATH/run-action"
    - if: always() && steps.sweep.outputs.results != ''
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.sweep.outputs.results }}
        if-no-files-found: ignore
