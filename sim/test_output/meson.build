test_output_lib = static_library('test_output',
  'error_line.cc', 'test_failure.cc',
  include_directories: root, dependencies: [base])
test_output = declare_dependency(link_with: test_output_lib, dependencies: [base])
