host_arch_files = files('architecture.cc', 'atomic_sequence.cc', 'counting_jump.cc', 'data_flow.cc', 'detour.cc', 'instructions.cc', 'registers.cc', 'vdso_code.cc')
host_arch_libraries = []
