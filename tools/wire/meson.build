# Debian's http-parser has no file for pkg-config.
wire_parsers = [cpp.find_library('http_parser'), dependency('libnghttp2', include_type: 'system')]
wire_lib = static_library('wire',
  'credentials.cc', 'decode.cc', 'exchange.cc', 'grpc.cc', 'http1.cc', 'http2.cc', 'http_header.cc', 'mysql.cc',
  'postgresql.cc', 'redis.cc', 'tls.cc',
  include_directories: root, dependencies: [base, wire_parsers])
wire = declare_dependency(link_with: wire_lib)
