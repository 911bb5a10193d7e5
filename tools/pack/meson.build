pack_lib = static_library('pack',
  'open_pack.cc', 'overlay.cc', 'pack_contents.cc', 'pack_writer.cc', 'shareable_files.cc',
  kwargs: tool_code, dependencies: [store, host_debug, libarchive, libcrypto, libzstd])
pack = declare_dependency(link_with: pack_lib, dependencies: [store, host_debug])
