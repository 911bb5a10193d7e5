secrets_lib = static_library('secrets',
  'detection.cc', 'masking.cc', 'value_masker.cc',
  kwargs: hot_code, dependencies: [base])
secrets = declare_dependency(link_with: secrets_lib, dependencies: [base])
