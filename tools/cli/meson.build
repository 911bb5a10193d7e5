# A library of its own, so that a new commit recompiles one line.
commit_lib = static_library('commit', vcs_tag(input: 'commit.cc.in', output: 'commit.cc', fallback: 'unknown',
  command: ['git', 'describe', '--always', '--dirty', '--abbrev=12', '--exclude=*']))
cli_lib = static_library('cli',
  'all_options.cc', 'asked_test.cc', 'bisect.cc', 'chapters.cc', 'check.cc', 'check_judgement.cc', 'check_source.cc',
  'command.cc', 'completion.cc', 'debug.cc', 'diff.cc', 'doc.cc', 'doctor.cc', 'explain.cc', 'first_program.cc',
  'help.cc', 'images.cc', 'journal.cc', 'look_in.cc', 'man_page.cc', 'manual.cc', 'merge.cc', 'new.cc', 'new_files.cc',
  'node_test.cc', 'pack.cc', 'plot.cc', 'replay.cc', 'run.cc', 'save.cc', 'serve.cc', 'shrink.cc', 'sweep.cc',
  'sweep_queries.cc', 'test.cc', 'version.cc',
  kwargs: tool_code, dependencies: [commits, debugger])
# Whole, as each command registers itself.
cli = declare_dependency(link_whole: cli_lib, link_with: commit_lib, dependencies: [commits, debugger, workloads])
