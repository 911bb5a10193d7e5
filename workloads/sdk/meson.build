# The libraries of nodes, and the templates from which `gyre new` writes a program.
sdk_files = files('answers.txt', 'cpp/node.h', 'cpp/program.txt', 'go/node.go', 'go/program.txt', 'java/Node.java',
  'java/program.txt', 'javascript/node.js', 'javascript/program.txt', 'python/node.py', 'python/program.txt',
  'rust/node.rs', 'rust/program.txt', 'python/adapter.txt', 'python/server.txt', '../adapters/adapter.py',
  'workload/Cargo.toml', 'workload/Seats.java', 'workload/seatd.py', 'workload/seats.go', 'workload/seats.js',
  'workload/seats.py', 'workload/seats.rs', 'workload/seats.ts', 'workload/tsconfig.seats.json')
workload_libraries = ['workload/Gyre.java', 'workload/gyre.d.ts', 'workload/gyre.go', 'workload/gyre.js', 'workload/gyre.py',
  'workload/gyre.rs']
sdk_files += files(workload_libraries)
if not meson.is_subproject()
  install_data('cpp/node.h', 'go/node.go', 'java/Node.java', 'javascript/node.js', 'python/node.py', 'rust/node.rs',
    workload_libraries, preserve_path: true, install_dir: get_option('datadir') / 'gyre/libraries')
endif
