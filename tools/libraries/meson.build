# The libraries of nodes, which are copied beside a node's program, and how `gyre new` writes that program.
text_files = files('../../checkers/anomalies.md', '../words/findings.md', 'answers.txt', 'cpp/node.h', 'cpp/program.txt', 'go/node.go', 'go/program.txt',
  'java/Node.java', 'java/program.txt', 'javascript/node.js', 'javascript/program.txt', 'python/node.py', 'python/program.txt', 'rust/node.rs', 'rust/program.txt',
  'python/adapter.txt', 'python/server.txt', '../../tests/systems/adapter.py')
if not meson.is_subproject()
  install_data('cpp/node.h', 'go/node.go', 'java/Node.java', 'javascript/node.js', 'python/node.py', 'rust/node.rs',
    preserve_path: true, install_dir: get_option('datadir') / 'gyre/libraries')
endif
text_source = custom_target('text_files', input: text_files, output: 'text_files.cc',
  command: [find_program('python3'), files('embed.py'), '@OUTPUT@', '@INPUT@'])
libraries_lib = static_library('libraries', 'anomalies.cc', 'first_program.cc', text_source,
  include_directories: root, dependencies: [sim, services, checkers, terminal])
libraries = declare_dependency(link_with: libraries_lib, dependencies: [sim, services, checkers, terminal])
