commits_lib = static_library('commits',
  'bisection_step.cc', 'commit_replay.cc', 'commit_report.cc', 'commit_search.cc', 'commit_tester.cc', 'copy_tree.cc',
  'find_commit.cc', 'git.cc', 'hunks.cc', 'private_checkout.cc', 'supervised_child.cc', 'test_files.cc',
  kwargs: tool_code, dependencies: [workflow])
commits = declare_dependency(link_with: commits_lib, dependencies: [workflow])
