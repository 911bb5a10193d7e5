// The ELF note that Go's linker adds to every program. gyre treats a guest that includes this header as a Go program.
#pragma once

struct GoNote {
  unsigned owner_size, text_size, type;
  char owner[4], text[4];
};
[[gnu::used, gnu::section(".note.go.buildid"), gnu::aligned(4)]] const GoNote kGoNote = {4, 4, 4, "Go", "id"};
