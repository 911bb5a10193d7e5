cause_lib = static_library('cause', 'cause.cc', 'delivery_gap.cc', kwargs: hot_tool_code, dependencies: [run])
cause = declare_dependency(link_with: cause_lib, dependencies: [run])
