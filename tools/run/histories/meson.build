histories_lib = static_library('histories', 'judgement.cc', 'source.cc',
  include_directories: root, dependencies: [store])
histories = declare_dependency(link_with: histories_lib, dependencies: [store])
