# The first program of every container, which the host carries along. It depends on nothing, so that it is small and runs
# in any image.
container_init = executable('gyre-init', 'children.cc', 'fault_command.cc', 'main.cc', 'names.cc', 'orders.cc', 'stop_faults.cc',
  include_directories: root, override_options: separate_files + ['optimization=s'],
  cpp_args: ['-fno-exceptions', '-fno-rtti', '-ffunction-sections'], link_args: ['-static', '-s', '-Wl,--gc-sections'])
container_init_file = custom_target('container_init_file', input: container_init, output: 'container_init_file.cc',
  command: [find_program('python3'), files('embed.py'), '@INPUT@', '@OUTPUT@'])
