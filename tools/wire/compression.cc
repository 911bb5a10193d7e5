#include "tools/wire/compression.h"

#include <archive.h>

#include <memory>

#include "tools/wire/exchange.h"

namespace gyre {

std::string Decompressed(std::string_view bytes) {
  if (bytes.empty()) return "";
  const std::unique_ptr<archive, decltype(&archive_read_free)> reader(archive_read_new(), archive_read_free);
  for (const auto support : {archive_read_support_filter_gzip, archive_read_support_filter_zstd,
                             archive_read_support_format_empty, archive_read_support_format_raw}) {
    support(reader.get());
  }
  archive_entry* entry = nullptr;
  // libarchive counts the plain bytes as a filter. A third filter would unpack a compressed file within the content.
  const bool is_open = archive_read_open_memory(reader.get(), bytes.data(), bytes.size()) == ARCHIVE_OK &&
                       archive_filter_count(reader.get()) == 2;
  int status = is_open ? archive_read_next_header(reader.get(), &entry) : ARCHIVE_FATAL;
  std::string content;
  while (status == ARCHIVE_OK && content.size() <= MaxWireText()) {
    const void* block = nullptr;
    size_t size = 0;
    la_int64_t offset = 0;
    status = archive_read_data_block(reader.get(), &block, &size, &offset);
    if (status == ARCHIVE_OK) content.append(static_cast<const char*>(block), size);
  }
  if (status == ARCHIVE_OK || status == ARCHIVE_EOF) return content;
  NoteGap(WireGap::kCompressed);
  return std::string(bytes);
}

}  // namespace gyre
