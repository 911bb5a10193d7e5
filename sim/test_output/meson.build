expat = dependency('expat', include_type: 'system')
reporter_files = []
foreach function, file : {'JestReporter': 'gyre_jest_reporter.js', 'NodeReporter': 'gyre_node_reporter.js',
                          'PytestReporter': 'gyre_pytest_reporter.py'}
  reporter_files += custom_target(input: file, output: '@BASENAME@.cc',
    command: [embed_program, 'sim/test_output/report_options.h', function, '@INPUT@', '@OUTPUT@'])
endforeach
test_output_lib = static_library('test_output', reporter_files,
  'error_line.cc', 'go_runner.cc', 'logged_errors.cc', 'java_runners.cc', 'javascript_runners.cc', 'native_runners.cc',
  'python_runners.cc', 'ruby_runners.cc', 'runner_commands.cc', 'runners.cc', 'single_test.cc', 'test_counts.cc',
  'report_options.cc', 'reports.cc', 'sanitizer_report.cc', 'test_failure.cc', 'test_list.cc',
  kwargs: hot_code, dependencies: [base, expat])
test_output = declare_dependency(link_with: test_output_lib, dependencies: [base])
