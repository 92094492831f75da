"""MkDocs hooks that turn pages written for GitHub into a site: navigation, linked repository files and Javadoc."""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
TOP_LEVEL = ["README.md", "getting-started.md", "concepts", "guides", "reference", "benchmarks.md", "internals"]
ARTIFACTS = ["ritsem-client", "ritsem"]
# Files that the site shares with the console, or that scripts/docs downloads.
ASSETS = [ROOT / "src/main/resources/dev/ritsem/service/console/icon.svg", ROOT / "target/docs-tools/package/dist/mermaid.min.js"]
# Someone who searches usually wants to do something, not to know how it is implemented.
SEARCH_BOOSTS = {"guides": 3, "getting-started.md": 3, "concepts": 3, "internals": 0.01}
IMAGES = {".gif", ".jpg", ".png", ".svg"}

# Code is matched first, so that text in it is never taken for a link.
CODE_OR_LINK = re.compile(r"(`+).+?\1|(?<=\]\()(?![a-z]+:)(?P<path>[^\s)#]+)", re.DOTALL)


def on_config(config):
    config.nav = navigation(DOCS, [])


def on_files(files, config):
    for path in linked_repository_files():
        content = path.read_bytes() if path.suffix in IMAGES else repository_page(path)
        files.append(File.generated(config, site_path(path), content=content))
    for path in ASSETS:
        files.append(File.generated(config, path.name, abs_src_path=str(path)))
    for artifact in ARTIFACTS:
        javadoc = ROOT / "target" / "artifacts" / f"{artifact}-javadoc"
        for path in filter(Path.is_file, javadoc.rglob("*")):
            # MkDocs would turn Javadoc's license files into pages.
            name = path.relative_to(javadoc).as_posix() + (".txt" if path.suffix == ".md" else "")
            files.append(File.generated(config, f"javadoc/{artifact}/{name}", abs_src_path=str(path)))


def on_page_markdown(markdown, page, **_):
    if page.file.generated_by:
        page.meta["search"] = {"exclude": True}
        return markdown
    markdown = with_site_links(markdown, DOCS / page.file.src_uri)
    page.meta["search"] = {"boost": SEARCH_BOOSTS.get(page.file.src_uri.split("/")[0], 1)}
    if page.is_homepage:
        # The template has its own introduction.
        page.meta |= {"template": "home.html", "title": "Home", "hide": ["navigation", "toc"], "search": {"exclude": True}}
        return markdown[markdown.index("\n## ") :]
    return with_javadoc_links(markdown) if page.file.src_uri == "reference/java-api.md" else markdown


def navigation(directory, order):
    """Lists pages in the order in which the nearest README.md links to them. The last link to a page counts."""
    index = directory / "README.md"
    if index.exists():
        order = links(index)
    positions = {page: position for position, page in enumerate(order)} | {index: -1}

    def rank(entry):
        if directory == DOCS:
            return TOP_LEVEL.index(entry.name) if entry.name in TOP_LEVEL else len(TOP_LEVEL)
        return min((position for page, position in positions.items() if page.is_relative_to(entry)), default=len(order))

    items = []
    for entry in sorted(sorted(directory.iterdir()), key=rank):
        if entry.suffix == ".md":
            items.append(site_path(entry))
        elif entry.is_dir() and (children := navigation(entry, order)):
            items.append({entry.name.capitalize(): children})
    return items


def target(page, match):
    """The file or directory that a link leads to. None for code, and for a broken link, which MkDocs reports."""
    if not match["path"]:
        return None
    path = (page.parent / match["path"]).resolve()
    if not path.exists() or not path.is_relative_to(ROOT):
        return None
    return path / "README.md" if (path / "README.md").exists() else path


def links(page):
    return [path for match in CODE_OR_LINK.finditer(page.read_text("utf-8")) if (path := target(page, match))]


def is_in_docs(path):
    return path.is_relative_to(DOCS) and path.is_file()


def linked_repository_files():
    """Everything that is reachable from the documentation but not a file in it."""
    found, pending = set(), list(DOCS.rglob("*.md"))
    while pending:
        for path in links(pending.pop()):
            if not is_in_docs(path) and path not in found:
                found.add(path)
                if path.suffix == ".md":
                    pending.append(path)
    return sorted(found)


def site_path(path):
    if is_in_docs(path):
        return path.relative_to(DOCS).as_posix()
    # MkDocs skips names that start with a dot.
    name = f"repository/{path.relative_to(ROOT).as_posix()}".replace("/.", "/dot-")
    return name if path.suffix in IMAGES | {".md"} else f"{name}.md"


def repository_page(path):
    if path.suffix == ".md":
        return with_site_links(path.read_text("utf-8"), path)
    text = "\n".join(sorted(entry.name for entry in path.iterdir())) if path.is_dir() else path.read_text("utf-8")
    return f"# {path.relative_to(ROOT).as_posix()}\n\n`````{path.suffix[1:]}\n{text}\n`````\n"


def with_site_links(markdown, page):
    def replace(match):
        path = target(page, match)
        return posixpath.relpath(site_path(path), posixpath.dirname(site_path(page)) or ".") if path else match[0]

    return CODE_OR_LINK.sub(replace, markdown)


def with_javadoc_links(markdown):
    """Links the package of each table row that starts with a package and its artifact."""

    def replace(match):
        package, artifact = match.groups()
        return f"| [`{package}`](../javadoc/{artifact}/{package.replace('.', '/')}/package-summary.html) | `{artifact}`"

    return re.sub(r"^\| `(dev\.ritsem\.[\w.]+)` \| `([\w-]+)`", replace, markdown, flags=re.MULTILINE)
