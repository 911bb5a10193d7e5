images_lib = static_library('images',
  'archive_reader.cc', 'byte_stream.cc', 'engine.cc', 'file_facts.cc', 'image_archive.cc', 'image_config.cc', 'image_folder.cc',
  'image_lookup.cc', 'image_names.cc', 'image_store.cc',
  'known_archives.cc', 'layer.cc', 'layer_stack.cc', 'pull.cc', 'reference.cc', 'sha256.cc', 'store_marks.cc', 'unpack_together.cc', 'unpacking.cc',
  kwargs: cold_code, dependencies: [host, tools_base, libarchive, libcrypto])
images = declare_dependency(link_with: images_lib, dependencies: [host, tools_base, libarchive, libcrypto])
