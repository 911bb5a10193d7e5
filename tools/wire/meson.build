wire_lib = static_library('wire',
  'compression.cc', 'decode.cc', 'exchange.cc', 'grpc.cc', 'http1.cc', 'http2.cc', 'http_header.cc', 'mysql.cc',
  'postgresql.cc', 'postgresql_values.cc', 'redis.cc', 'sql_comments.cc', 'tls.cc',
  kwargs: hot_code, dependencies: [secrets, http_parser, libarchive, dependency('libnghttp2', include_type: 'system')])
wire = declare_dependency(link_with: wire_lib, dependencies: [secrets])
