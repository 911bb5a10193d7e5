# It runs in other programs, so it gets nothing that the build asks for, such as a sanitizer.
sdk_library = custom_target('voidstar', input: 'voidstar.cc', output: 'libvoidstar.so',
  command: [cpp.cmd_array(), target_args, '-Os', '-shared', '-fPIC', '-nostdlib', '-ffreestanding', '-fno-exceptions',
    '-fno-stack-protector', '-s', '-Wl,-soname,libvoidstar.so', '@INPUT@', '-o', '@OUTPUT@'])
sdk_library_file = custom_target('sdk_library_file', input: sdk_library, output: 'sdk_library_file.cc',
  command: [embed_program, 'sim/voidstar/library_file.h', 'SdkLibraryFile', '@INPUT@', '@OUTPUT@'])
