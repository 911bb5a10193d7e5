# The arguments of the build that choose the target machine, for programs that are compiled apart from the rest.
target_args = []
foreach argument : get_option('cpp_args')
  if argument.startswith('--sysroot') or argument.startswith('--target')
    target_args += argument
  endif
endforeach

# The first program of every container, which the host carries along. It links no library of gyre, so that it is small and
# runs in any image.
container_init = executable('gyre-init', 'children.cc', 'fault_command.cc', 'file_copy.cc', 'main.cc', 'orders.cc',
  'runtime.cc', 'stop_faults.cc', '../base/utf8.cc',
  include_directories: root, override_options: separate_files + ['optimization=s'],
  cpp_args: ['-fno-exceptions', '-fno-rtti', '-ffunction-sections', '-fno-sanitize=all'],
  link_args: ['-static', '-s', '-Wl,--gc-sections', '-fno-sanitize=all'])
container_init_file = custom_target('container_init_file', input: container_init, output: 'container_init_file.cc',
  command: [embed_program, 'sim/host/start/container_init.h', 'ContainerInitFile', '@INPUT@', '@OUTPUT@'])
