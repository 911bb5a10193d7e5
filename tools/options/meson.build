options_lib = static_library('options',
  'command_line.cc', 'decimal.cc', 'option.cc', 'test_file.cc',
  include_directories: root, dependencies: [terminal, cli11])
options = declare_dependency(link_with: options_lib, dependencies: [terminal, cli11])
