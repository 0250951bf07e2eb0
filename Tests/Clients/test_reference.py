"""The generated parts of docs/reference match the programs. With TORC_REWRITE=1 they are rewritten, to be reviewed as a diff."""
import difflib
import os
import re
import unittest
from pathlib import Path

import reference
import settings

REGENERATE = 'TORC_REWRITE=1 scripts/test-clients -only test_reference'


@unittest.skipUnless(settings.target == 'torc', 'about Torc')
class ReferenceTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.parts = reference.generate()
        cls.pages = {path: path.read_text(encoding='utf-8') for path in sorted(reference.FOLDER.glob('*.md'))}

    def test_pages_are_up_to_date(self) -> None:
        for path, old in self.pages.items():
            new = reference.refreshed(old, self.parts)
            if new == old: continue
            if 'TORC_REWRITE' in os.environ:
                path.write_text(new, encoding='utf-8')
                continue
            changes = '\n'.join(difflib.unified_diff(old.splitlines(), new.splitlines(), 'the page', 'the programs', n=0, lineterm=''))
            with self.subTest(path.name): self.fail(f'{path.name} is stale. Run: {REGENERATE}\n{changes}')

    def test_each_part_stands_in_one_page(self) -> None:
        self.assertCountEqual([match[2] for text in self.pages.values() for match in reference.PART.finditer(text)], self.parts)

    def test_every_metric_in_the_sources_is_listed(self) -> None:
        """Fails for a metric that needs a state which `reference.nodes` does not reach."""
        sources = (path.read_text(encoding='utf-8') for path in Path(settings.ROOT, 'Sources').rglob('*.swift'))
        declared = {name for text in sources for name in re.findall(r'\badd\(\s*"((?:torc|process)_\w+)"', text)}
        self.assertEqual(declared, set(re.findall(r'^- `(\w+)`', self.parts['metrics'], re.M)))
