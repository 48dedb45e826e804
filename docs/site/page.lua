-- Turns a guide into a page of the site that bin/site builds.

function Link(link)
  if link.target:find('^%a+:') or link.target:find('^#') then
    return link
  end
  if not link.target:find('%.md') then
    return link.content -- The site has no source files.
  end
  link.target = link.target:gsub('README%.md', 'index.md'):gsub('%.md', '.html')
  return link
end

-- A wide table scrolls by itself, not with the page.
function Table(wide)
  return pandoc.Div(wide, { class = 'table' })
end

function Pandoc(page)
  page.meta.pagetitle = pandoc.utils.stringify(page.blocks[1])
  return page
end
