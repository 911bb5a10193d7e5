variants_lib = static_library('variants',
  'calibration.cc', 'cues.cc', 'follower.cc', 'misses.cc', 'moved_pauses.cc', 'timing.cc',
  'variant.cc', 'variant_search.cc', 'waits.cc', 'fresh_seeds.cc', 'witness.cc', 'fault_kinds.cc', 'judge.cc',
  kwargs: tool_code, dependencies: [search])
variants = declare_dependency(link_with: variants_lib, dependencies: [search])
