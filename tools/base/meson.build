tools_base_lib = static_library('tools_base',
  'command_line.cc', 'console.cc', 'decimal.cc', 'interrupt.cc', 'option.cc', 'program_name.cc', 'progress.cc',
  'signal_name.cc', 'test_file.cc', 'wrap.cc', 'xml.cc',
  kwargs: cold_code, dependencies: [sim, cli11])
tools_base = declare_dependency(link_with: tools_base_lib, dependencies: [sim, cli11])
