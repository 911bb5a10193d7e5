host_arch_files = files('architecture.cc', 'atomic_sequence.cc', 'batch_code.cc', 'breakpoint.cc', 'counting_jump.cc', 'data_flow.cc', 'detour.cc', 'instructions.cc', 'registers.cc', 'vdso_code.cc',
  'watching_jump.cc')
host_arch_libraries = []
