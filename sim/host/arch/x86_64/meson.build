host_arch_files = files('architecture.cc', 'call_handler.cc', 'counting_jump.cc', 'data_flow.cc', 'emulation.cc', 'instructions.cc', 'registers.cc', 'vdso_code.cc')
host_arch_libraries = cpp.find_library('Zydis', has_headers: 'Zydis/Zydis.h')
# It runs in other programs, so it gets nothing that a compiler may add, whatever the build asks for.
host_arch_libraries = [host_arch_libraries, declare_dependency(link_with: static_library('handler_code', 'handler_code.cc',
  include_directories: root, override_options: separate_files,
  cpp_args: cpp.get_supported_arguments('-O2', '-fcf-protection=none', '-fno-exceptions', '-fno-jump-tables', '-fno-lto',
    '-fno-profile-arcs', '-fno-sanitize=all', '-fno-sanitize-coverage=inline-8bit-counters,indirect-calls,pc-table,trace-cmp',
    '-fno-stack-protector', '-mgeneral-regs-only', '-mno-red-zone')))]
