commands_lib = static_library('commands',
  'all_options.cc', 'bisect.cc', 'check.cc', 'command.cc', 'completion.cc', 'diff.cc', 'doc.cc', 'doctor.cc', 'explain.cc',
  'help.cc', 'images.cc', 'journal.cc', 'man_page.cc', 'merge.cc', 'named_tests.cc', 'new.cc', 'plot.cc', 'replay.cc', 'run.cc', 'save.cc', 'serve.cc', 'shrink.cc',
  'sweep.cc', 'test.cc', 'version.cc', 'why_late.cc', 'zoo.cc',
  include_directories: root, dependencies: [histories, images, libraries, sweep, search, plot, story, web])
# Whole, as each command registers itself.
commands = declare_dependency(link_whole: commands_lib, dependencies: [histories, images, libraries, sweep, search, plot, story, web, workloads])
