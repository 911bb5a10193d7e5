#include "sim/history/record_table.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/text_file.h"
#include "sim/history/edn_json.h"
#include "sim/history/lines.h"

namespace gyre {
namespace {

using TableCells = std::vector<std::string>;

// Consumes one row of the text. Returns nullopt if a quote is not closed.
std::optional<TableCells> TakeCells(std::string_view* text, char separator) {
  TableCells cells(1);
  bool quoted = false;
  while (!text->empty()) {
    const char c = text->front();
    text->remove_prefix(1);
    if (c == '"' && quoted && text->starts_with('"')) {
      cells.back() += c;
      text->remove_prefix(1);
    } else if (c == '"' && (quoted || cells.back().empty())) {
      quoted = !quoted;
    } else if (c == '\n' && !quoted) {
      break;
    } else if (c == separator && !quoted) {
      cells.emplace_back();
    } else if (c != ' ' || !cells.back().empty()) {
      cells.back() += c;
    }
  }
  for (std::string& cell : cells) absl::StripAsciiWhitespace(&cell);
  return quoted ? std::nullopt : std::optional(std::move(cells));
}

struct TableHeader {
  TableCells names;
  char separator = ',';
  size_t line = 0;
  std::string_view rows;
};

std::optional<TableHeader> FindTableHeader(std::string_view text) {
  constexpr size_t kMaxTitleLines = 20, kMaxHeaderBytes = 4096;
  const auto is_field = [](const std::string& name) { return RecordFieldOf(name).has_value(); };
  for (size_t number = 1; number <= kMaxTitleLines; ++number) {
    const std::string_view line = TakeLine(&text).substr(0, kMaxHeaderBytes);
    for (const char separator : {',', ';', '\t', '|'}) {
      std::string_view rest = line;
      TableCells names = TakeCells(&rest, separator).value_or(TableCells());
      if (std::count_if(names.begin(), names.end(), is_field) < 3) continue;
      return TableHeader{std::move(names), separator, number, text};
    }
  }
  return std::nullopt;
}

absl::StatusOr<Json> CellValue(const std::string& cell) {
  const std::string word = absl::AsciiStrToLower(cell);
  for (const char* nothing : {"", "#n/a", "-", "\\n", "n/a", "na", "nan", "nil", "none", "null"}) {
    if (word == nothing) return Json();
  }
  if (word == "true" || word == "false") return Json(word == "true");
  // Spreadsheets keep six digits of a number that has twelve or more: 1.74108E+18.
  if (absl::StrContains(cell, "E+1") && cell.find_first_not_of("0123456789.,E+") == cell.npos) {
    return absl::InvalidArgumentError(
        Concat("a spreadsheet has rounded ", Beginning(cell), "; save the column with all its digits"));
  }
  if (absl::ascii_isalpha(cell[0])) return Json(cell);
  if (absl::StatusOr<Json> json = ParseJson(cell); json.ok()) return json;
  const absl::StatusOr<Edn> edn = ParseEdn(cell);
  return edn.ok() ? ToJson(*edn) : Json(cell);
}

absl::Status AddTableRow(const TableCells& names, TableCells cells, Records* records) {
  if (cells == names) return absl::OkStatus();  // the header again, from concatenated files
  while (!cells.empty() && cells.back().empty()) cells.pop_back();
  if (cells.empty() || cells[0].starts_with("# ")) return absl::OkStatus();
  if (cells.size() > names.size()) {
    return absl::InvalidArgumentError(Concat("the row has ", cells.size(), " cells, but the header has ", names.size(),
                                             "; put values that contain the separator in double quotes"));
  }
  cells.resize(names.size());
  Json::Object record;
  for (size_t i = 0; i < names.size(); ++i) {
    absl::StatusOr<Json> value = CellValue(cells[i]);
    if (!value.ok()) return value.status();
    if (!names[i].empty()) record.emplace_back(names[i], *std::move(value));
  }
  return records->Add(std::move(record));
}

}  // namespace

bool IsRecordTable(std::string_view text) { return FindTableHeader(text).has_value(); }

absl::Status ReadRecordTable(std::string_view text, Records* records) {
  if (absl::Status status = CheckText(text); !status.ok()) return status;
  const std::optional<TableHeader> header = FindTableHeader(text);
  if (!header.has_value()) {
    return absl::InvalidArgumentError("the table has no header such as process,f,value,start,end");
  }
  for (const std::string& name : header->names) {
    if (!RecordFieldOf(name) || std::count(header->names.begin(), header->names.end(), name) == 1) continue;
    return absl::InvalidArgumentError(
        Concat("line ", header->line, ": two columns are called ", Beginning(name), "; rename one"));
  }
  for (std::string_view rows = header->rows; !rows.empty();) {
    const std::string_view before = text.substr(0, text.size() - rows.size());
    std::optional<TableCells> cells = TakeCells(&rows, header->separator);
    const absl::Status status = cells.has_value() ? AddTableRow(header->names, *std::move(cells), records)
                                                  : absl::InvalidArgumentError("a '\"' is not closed");
    if (status.ok()) continue;
    return absl::InvalidArgumentError(
        Concat("line ", 1 + std::count(before.begin(), before.end(), '\n'), ": ", status.message()));
  }
  return absl::OkStatus();
}

}  // namespace gyre
