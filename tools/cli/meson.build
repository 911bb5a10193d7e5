text_source = custom_target('text_files', output: 'text_files.cc',
  input: [files('../../docs/reference/anomalies.md', '../../docs/reference/findings.md', '../skills/gyre/SKILL.md'),
    sdk_files],
  command: [find_program('python3'), files('embed.py'), '@OUTPUT@', '@INPUT@'])
# A library of its own, so that a new commit recompiles one line.
commit_lib = static_library('commit', vcs_tag(input: 'commit.cc.in', output: 'commit.cc', fallback: 'unknown',
  command: ['git', 'describe', '--always', '--dirty', '--abbrev=12', '--exclude=*']))
cli_lib = static_library('cli',
  'all_options.cc', 'bisect.cc', 'chapters.cc', 'check.cc', 'check_judgement.cc', 'check_source.cc', 'command.cc',
  'completion.cc', 'diff.cc', 'doc.cc', 'doctor.cc', 'explain.cc', 'first_program.cc', 'help.cc', 'images.cc',
  'journal.cc', 'look_in.cc', 'man_page.cc', 'merge.cc', 'named_tests.cc', 'new.cc', 'plot.cc', 'replay.cc', 'replay_seeds.cc',
  'run.cc', 'save.cc', 'serve.cc', 'shrink.cc', 'stored_run.cc', 'suite_failures.cc', 'sweep.cc', 'sweep_engine.cc', 'sweep_queries.cc', 'sweep_subject.cc',
  'test.cc', 'version.cc', 'why_late.cc', 'zoo.cc',
  'coverage_file.cc', 'debug.cc', 'needed_inputs.cc', 'new_files.cc', 'pack.cc', 'replay_search.cc', 'scenario.cc',
  'failed_test_alone.cc', 'report_runs.cc', 'saved_test.cc', 'shareable_seed.cc', 'sweep_steps.cc',
  'known_failures.cc', 'manual.cc', 'record_fix.cc', 'sweep_command.cc',
  text_source,
  kwargs: tool_code, dependencies: [web, pack, debugger])
# Whole, as each command registers itself.
cli = declare_dependency(link_whole: cli_lib, link_with: commit_lib, dependencies: [web, pack, debugger, workloads])
