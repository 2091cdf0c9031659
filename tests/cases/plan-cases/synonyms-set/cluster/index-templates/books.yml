# No synonym set shop-words exists.
index_patterns: ["shop-books-*"]
priority: 5
template:
  settings:
    analysis:
      filter:
        words: { type: synonym_graph, synonyms_set: shop-words, updateable: true, lenient: false }
      analyzer:
        asking: { tokenizer: standard, filter: [lowercase, words] }
  mappings:
    properties:
      title: { type: text, analyzer: standard, search_analyzer: asking }
