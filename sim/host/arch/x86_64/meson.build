host_arch_files = files('architecture.cc', 'batch_code.cc', 'breakpoint.cc', 'counting_jump.cc', 'cpu_model.cc', 'data_flow.cc',
  'debug_registers.cc', 'detour.cc', 'emulation.cc', 'instructions.cc', 'registers.cc', 'vdso_code.cc',
  'watching_jump.cc')
host_arch_libraries = cpp.find_library('Zydis', has_headers: 'Zydis/Zydis.h')
