history_lib = static_library('history',
  'edn.cc', 'edn_json.cc', 'history_files.cc', 'jepsen_log.cc', 'journal.cc', 'labelled.cc', 'message.cc', 'op.cc',
  'op_forms.cc', 'packet.cc', 'packet_text.cc', 'porcupine.cc', 'record_fields.cc', 'record_table.cc', 'record_time.cc',
  'records.cc', 'session_text.cc',
  kwargs: hot_code, dependencies: [base])
history = declare_dependency(link_with: history_lib, dependencies: [base])
