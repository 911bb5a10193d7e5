host_arch_files = files('architecture.cc', 'atomic_sequence.cc', 'batch_code.cc', 'breakpoint.cc', 'counter_detour.cc', 'counting_jump.cc', 'cpu_model.cc', 'data_flow.cc',
  'debug_registers.cc', 'detour.cc', 'instructions.cc', 'registers.cc', 'vdso_code.cc',
  'watching_jump.cc')
host_arch_libraries = []
