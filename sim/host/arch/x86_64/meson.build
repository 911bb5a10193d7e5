host_arch_files = files('architecture.cc', 'batch_code.cc', 'breakpoint.cc', 'counter_detour.cc', 'counting_jump.cc', 'cpu_model.cc', 'data_flow.cc',
  'debug_registers.cc', 'detour.cc', 'emulation.cc', 'instructions.cc', 'registers.cc', 'vdso_code.cc',
  'watching_jump.cc')
host_arch_libraries = dependency('zydis', method: 'pkg-config', include_type: 'system', required: false)
if not host_arch_libraries.found()
  # Zydis 4 has no file for pkg-config.
  host_arch_libraries = cpp.find_library('Zydis', has_headers: 'Zydis/Zydis.h')
endif
